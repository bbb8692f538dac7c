import { MenuProvider } from '@ariakit/react'
import { Archive, ArchiveRestore, FolderInput, Lock, LockOpen, Pencil, Share2, Star, StarOff, Trash2 } from 'lucide-react'
import { useText } from '../../app/language/language.tsx'
import { PopupMenu } from '../../components/overlays/popup-menu.tsx'
import type { ProjectAction } from '../../components/projects/project-dialog.tsx'
import { useProjectsApply } from '../../queries/applies.ts'

interface RowMenuProps {
  /** The anchor button. Undefined while closed. */
  readonly at: HTMLElement | undefined
  readonly starred: boolean
  readonly archived: boolean
  readonly isPrivate: boolean
  readonly ask: (action: ProjectAction) => void
  /** Runs the action with this shortcut key. */
  readonly act: (key: 's' | 'e' | 'Delete') => void
  readonly rename: () => void
  readonly share: () => void
  readonly close: () => void
}

/** A row's action menu. */
export default function RowMenu({ at, starred, archived, isPrivate, ask, act, rename, share, close }: RowMenuProps) {
  const text = useText()
  const hasProjects = useProjectsApply()
  return (
    <MenuProvider open={at !== undefined} setOpen={(next) => !next && close()} placement="bottom-end">
      <PopupMenu
        aria-label={text('library.actions')}
        getAnchorRect={() => at?.getBoundingClientRect() ?? null}
        finalFocus={at?.parentElement?.querySelector('a') ?? null}
        groups={
          at
            ? [
                [
                  ...(isPrivate ? [] : [{ name: text('social.share'), icon: Share2, act: share }]),
                  { name: text('reader.rename'), icon: Pencil, act: rename },
                  {
                    name: text(starred ? 'library.unstar' : 'library.star'),
                    icon: starred ? StarOff : Star,
                    keys: 's',
                    act: () => act('s'),
                  },
                  {
                    name: text(archived ? 'library.unarchive' : 'library.archive'),
                    icon: archived ? ArchiveRestore : Archive,
                    keys: 'e',
                    act: () => act('e'),
                  },
                  ...(hasProjects ? [{ name: text('projects.move'), icon: FolderInput, act: () => ask('move') }] : []),
                  {
                    name: text(isPrivate ? 'projects.lift' : 'projects.private.make'),
                    icon: isPrivate ? LockOpen : Lock,
                    act: () => ask(isPrivate ? 'lift' : 'private'),
                  },
                ],
                [{ name: text('library.delete'), icon: Trash2, keys: 'Delete', danger: true, act: () => act('Delete') }],
              ]
            : []
        }
      />
    </MenuProvider>
  )
}
