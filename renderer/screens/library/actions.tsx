import { useQueryClient } from '@tanstack/react-query'
import { lazy, type ReactNode, Suspense, useCallback, useState } from 'react'
import { useLocation } from 'wouter'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { ConfirmDeletion } from '../../components/deleting/confirm-deletion.tsx'
import { type ProjectAction, ProjectDialog } from '../../components/projects/project-dialog.tsx'
import { cachedSummary, useDelete, useSetFlags } from '../../queries/library/conversations.ts'
import type { Entry } from './entries.ts'

const menu = lazyComponent(() => import('./row-menu.tsx'))
const RenameDialog = lazy(() => import('./rename-dialog.tsx'))
const ShareDialog = lazy(() => import('../../components/social/share-dialog.tsx'))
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
export function useActions(parts: {
  open: ConversationId | undefined
  tell: (status: StatusMessage) => void
  gone: () => void
}): Actions {
  const { open, tell, gone } = parts
  const text = useText()
  const queries = useQueryClient()
  const [, go] = useLocation()
  const { mutate: mark } = useSetFlags()
  const remove = useDelete()
  const [over, setOver] = useState<{ entry: Entry; button: HTMLElement }>()
  // Stays mounted after first use, so it can restore focus on close.
  const [used, setUsed] = useState(false)
  const [asked, setAsked] = useState<Entry>()
  const [change, setChange] = useState<{ action: ProjectAction; conversations: ConversationId[] }>()
  const [renamed, setRenamed] = useState<Entry>()
  const [shared, setShared] = useState<ConversationId>()
  const stateOf = useCallback((entry: Entry) => cachedSummary(queries, entry.id) ?? entry.summary, [queries])

  const star = useCallback(
    (entry: Entry) => {
      const starred = !stateOf(entry)?.starred
      mark({ id: entry.id, starred })
      tell({ words: text(starred ? 'library.told.starred' : 'library.told.unstarred') })
      gone()
    },
    [mark, stateOf, tell, text, gone],
  )
  const archive = useCallback(
    (entry: Entry) => {
      const archived = !stateOf(entry)?.archived
      mark({ id: entry.id, archived })
      tell({
        words: text(archived ? 'library.told.archived' : 'library.told.unarchived'),
        undo: () => {
          mark({ id: entry.id, archived: !archived })
          tell({ words: text('library.told.undone') })
        },
      })
      gone()
    },
    [mark, stateOf, tell, text, gone],
  )
  const press = useCallback(
    (key: string, entry: Entry) => {
      if (key === 's') star(entry)
      else if (key === 'e') archive(entry)
      else if (key === 'Delete' || key === 'Backspace') setAsked(entry)
      else return false
      return true
    },
    [star, archive],
  )
  const openMenu = useCallback((entry: Entry, button: HTMLElement) => {
    setUsed(true)
    setOver({ entry, button })
  }, [])
  const erase = (entry: Entry) =>
    remove.mutate(entry.id, {
      onSuccess: () => {
        setAsked(undefined)
        tell({ words: text('library.told.deleted') })
        if (entry.id === open) go('/')
        gone()
      },
    })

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
          confirm={() => erase(asked)}
          close={() => setAsked(undefined)}
        />
      )}
    </>
  )
  return { press, openMenu, isAsking: asked !== undefined, element }
}
