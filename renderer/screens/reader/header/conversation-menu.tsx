import {
  Archive,
  Copy,
  Eye,
  FileArchive,
  FileDown,
  FileText,
  FolderInput,
  Info,
  Laptop,
  Link2,
  Lock,
  LockOpen,
  MessageSquarePlus,
  Pencil,
  Printer,
  Tag,
  Trash2,
  Undo2,
} from 'lucide-react'
import { useRef, useState } from 'react'
import { computers } from '../../../../node-core/contract/api/computers.ts'
import { store } from '../../../../node-core/contract/api/store.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import type { MessageId } from '../../../../node-core/contract/ids.ts'
import { useClient } from '../../../app/client-context.tsx'
import { useCommands } from '../../../app/commands/command-registry.ts'
import { useText } from '../../../app/language/language.tsx'
import { isMac } from '../../../app/shell/is-mac.ts'
import { ConfirmDeletion } from '../../../components/deleting/confirm-deletion.tsx'
import { InputError } from '../../../components/errors.ts'
import { fileName } from '../../../components/format/file-name.ts'
import { useFocusFallback } from '../../../components/hooks/use-focus-fallback.ts'
import { useWindowKey } from '../../../components/hooks/use-window-key.ts'
import { ActionMenu } from '../../../components/overlays/action-menu.tsx'
import { type ProjectAction, ProjectDialog } from '../../../components/projects/project-dialog.tsx'
import { saveFile } from '../../../components/save-file.ts'
import { useRead } from '../../../queries/api.ts'
import { useProjectsApply } from '../../../queries/applies.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useDeleteConversation, useEditConversation } from '../../../queries/library/conversations.ts'
import { useTitle } from '../../../queries/library/first-words.ts'
import { useWrite } from '../../../queries/write.ts'
import { useRowActions } from '../actions.ts'
import { useAfterText } from '../after-text.ts'
import { useAnnounce } from '../announce.tsx'
import type { Copying } from '../copy/use-copy.tsx'
import { Details } from '../details.tsx'
import css from './conversation-menu.module.css'

/** The conversation's action menu. */
export function ConversationMenu(props: {
  conversation: Conversation
  leaf: MessageId | null | undefined
  showHidden: boolean
  setShowHidden: (show: boolean) => void
  setLeaf: (leaf: MessageId) => void
  copying: Copying
  rename: () => void
  print: () => void
  /** Undefined if the host cannot create PDFs. */
  pdf: (() => void) | undefined
}) {
  const { conversation, leaf, showHidden, setShowHidden, setLeaf, rename, print, pdf } = props
  const text = useText()
  const client = useClient()
  const hasProjects = useProjectsApply()
  const announce = useAnnounce()
  const actions = useRowActions()
  const edit = useEditConversation()
  const starByKey = useEditConversation({
    answered: (after) => announce(text(after.starred ? 'library.told.starred' : 'library.told.unstarred')),
  })
  const remove = useDeleteConversation()
  const [dialog, setDialog] = useState<'details' | 'delete'>()
  const [asked, ask] = useState<ProjectAction>()
  const close = () => setDialog(undefined)
  const button = useRef<HTMLButtonElement>(null)
  const kept = useFocusFallback(button)
  const { id, archived, edited, starred } = conversation
  const title = useTitle(conversation.id, conversation.title)
  const save = useWrite(
    () => {
      announce(text('reader.exporting'))
      const download = (signal: AbortSignal) => client.download(store['export.get'], { conversation: [id] }, signal)
      return saveFile(fileName(title, 'zip'), download, { signal: new AbortController().signal })
    },
    { reload: false },
  )
  const hasOtherComputer = !!useRead(computers['computers.list'], {}, { enabled: useAfterText() }).data?.items.length
  const send = useWrite(
    (call) =>
      call(computers['computers.send'], { conversation: id }).catch((error: unknown) => {
        throw isVivimError(error, 'too-large') ? new InputError(text('reader.send.large')) : error
      }),
    { answered: ({ to }) => announce(text('reader.sending', { names: to.map(({ name }) => name).join(', ') })) },
  )
  const acts = {
    'note': () => actions.write(id),
    'tag': () => actions.tag(id),
    'star': () => edit.run({ conversation: id, starred: !starred }),
    'archive': () => edit.run({ conversation: id, archived: !archived }),
    'link': () => actions.copyLink(''),
    'export-one': props.copying.save,
    'hidden': () => setShowHidden(!showHidden),
    'details': () => setDialog('details'),
    'delete': () => setDialog('delete'),
  }
  useCommands(acts)
  useWindowKey('s', () => starByKey.run({ conversation: id, starred: !starred }))
  useWindowKey('Delete', acts.delete)
  return (
    <div className={css.whole} {...kept}>
      <ActionMenu
        ref={button}
        label={text('reader.menu')}
        groups={[
          [
            { name: text('reader.rename'), icon: Pencil, keys: 'F2', act: rename },
            ...(edited.title
              ? [
                  {
                    name: text('reader.title.restore'),
                    icon: Undo2,
                    act: () => edit.run({ conversation: id, title: null }),
                  },
                ]
              : []),
            { name: text('reader.note.add'), icon: MessageSquarePlus, act: acts.note },
            { name: text('reader.tag.add'), icon: Tag, act: acts.tag },
            ...(hasProjects ? [{ name: text('projects.move'), icon: FolderInput, act: () => ask('move') }] : []),
            conversation.private
              ? { name: text('projects.lift'), icon: LockOpen, act: () => ask('lift') }
              : { name: text('projects.private.make'), icon: Lock, act: () => ask('private') },
            {
              name: text(archived ? 'reader.unarchive' : 'reader.archive'),
              icon: Archive,
              act: acts.archive,
            },
          ],
          [
            { name: text('reader.copy.all'), icon: Copy, act: props.copying.all },
            { name: text('reader.link'), icon: Link2, act: acts.link },
            ...(hasOtherComputer ? [{ name: text('reader.send'), icon: Laptop, act: () => send.run() }] : []),
            { name: text('reader.markdown'), icon: FileDown, act: acts['export-one'] },
            { name: text('reader.export'), icon: FileArchive, act: () => save.run() },
            { name: text('reader.print'), icon: Printer, keys: isMac ? '⌘ P' : 'Ctrl P', act: print },
            ...(pdf ? [{ name: text('reader.pdf'), icon: FileText, act: pdf }] : []),
          ],
          [
            { name: text('reader.show-hidden'), icon: Eye, checked: showHidden, act: acts.hidden },
            { name: text('reader.details'), icon: Info, act: acts.details },
          ],
          [{ name: text('reader.delete'), icon: Trash2, danger: true, act: acts.delete }],
        ]}
      />
      {asked && <ProjectDialog action={asked} conversations={[id]} close={() => ask(undefined)} />}
      {dialog === 'details' && (
        <Details
          conversation={conversation}
          leaf={leaf}
          go={(message) => {
            close()
            setLeaf(message)
          }}
          close={close}
        />
      )}
      {dialog === 'delete' && (
        <ConfirmDeletion
          conversations={[{ id, title }]}
          busy={remove.isPending}
          error={remove.error}
          confirm={() => remove.run(id)}
          close={close}
        />
      )}
    </div>
  )
}
