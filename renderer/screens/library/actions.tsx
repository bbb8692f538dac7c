import { useQueryClient } from '@tanstack/react-query'
import { lazy, type ReactNode, Suspense, useCallback, useState } from 'react'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { ConfirmDeletion } from '../../components/deleting/confirm-deletion.tsx'
import { type ProjectAction, ProjectDialog } from '../../components/projects/project-dialog.tsx'
import { cachedSummary, useDeleteConversation, useEditConversation } from '../../queries/library/conversations.ts'
import type { Entry } from './entries.ts'

const menu = lazyComponent(() => import('./row-menu.tsx'))
const RenameDialog = lazy(() => import('./rename-dialog.tsx'))
const ShareDialog = lazy(() => import('../../components/social/sharing/share-dialog.tsx'))
/** Preloads the menu. */
export const preloadMenu = menu.begin

/** A status message with optional undo. */
export interface StatusMessage {
  readonly words: string
  readonly undo?: () => void
}

export interface Actions {
  /** Handles a shortcut for the entry. Returns false for other keys. */
  press(key: string, entry: Entry): boolean
  openMenu(entry: Entry, button: HTMLElement): void
  /** Whether the confirmation dialog is open. */
  readonly isAsking: boolean
  /** The menu and confirmation dialog. */
  readonly element: ReactNode
}

/** Row actions. `gone` is called when an action may remove or move a row. */
export function useActions({ tell, gone }: { tell: (status: StatusMessage) => void; gone: () => void }): Actions {
  const text = useText()
  const queries = useQueryClient()
  const { run: undo } = useEditConversation({ answered: () => tell({ words: text('library.told.undone') }) })
  const { run: mark } = useEditConversation({
    answered(_, { conversation, starred, archived }) {
      if (archived === undefined) return tell({ words: text(starred ? 'library.told.starred' : 'library.told.unstarred') })
      tell({
        words: text(archived ? 'library.told.archived' : 'library.told.unarchived'),
        undo: () => undo({ conversation, archived: !archived }),
      })
    },
  })
  const remove = useDeleteConversation(() => {
    setAsked(undefined)
    tell({ words: text('library.told.deleted') })
    gone()
  })
  const [over, setOver] = useState<{ entry: Entry; button: HTMLElement }>()
  // Stays mounted after first use, so it can restore focus on close.
  const [used, setUsed] = useState(false)
  const [asked, setAsked] = useState<Entry>()
  const [change, setChange] = useState<{ action: ProjectAction; conversations: ConversationId[] }>()
  const [renamed, setRenamed] = useState<Entry>()
  const [shared, setShared] = useState<ConversationId>()
  const stateOf = useCallback((entry: Entry) => cachedSummary(queries, entry.id) ?? entry.summary, [queries])

  const press = useCallback(
    (key: string, entry: Entry) => {
      if (key === 's' || key === 'e') {
        const name = key === 's' ? 'starred' : 'archived'
        void mark({ conversation: entry.id, [name]: !stateOf(entry)?.[name] })
        gone()
      } else if (key === 'Delete' || key === 'Backspace') setAsked(entry)
      else return false
      return true
    },
    [mark, stateOf, gone],
  )
  const openMenu = useCallback((entry: Entry, button: HTMLElement) => {
    setUsed(true)
    setOver({ entry, button })
  }, [])

  const now = over && stateOf(over.entry)
  const element = (
    <>
      {used && (
        <menu.Part
          at={over?.button}
          starred={now?.starred ?? false}
          archived={now?.archived ?? false}
          isPrivate={now?.private ?? false}
          ask={(action) => over && setChange({ action, conversations: [over.entry.id] })}
          act={(key) => over && press(key, over.entry)}
          rename={() => setRenamed(over?.entry)}
          share={() => setShared(over?.entry.id)}
          close={() => setOver(undefined)}
        />
      )}
      <Suspense>
        {renamed && (
          <RenameDialog
            id={renamed.id}
            title={stateOf(renamed)?.title ?? renamed.title ?? ''}
            close={() => setRenamed(undefined)}
          />
        )}
        {shared && <ShareDialog initial={{ items: [shared] }} share={undefined} close={() => setShared(undefined)} />}
      </Suspense>
      {change && <ProjectDialog {...change} close={() => setChange(undefined)} />}
      {asked && (
        <ConfirmDeletion
          conversations={[asked]}
          busy={remove.isPending}
          error={remove.error}
          confirm={() => remove.run(asked.id)}
          close={() => setAsked(undefined)}
        />
      )}
    </>
  )
  return { press, openMenu, isAsking: asked !== undefined, element }
}
