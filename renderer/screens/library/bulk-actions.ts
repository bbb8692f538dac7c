/** The writes of the selection bar. They go in batches, so that progress shows, and Undo reverses only what they changed. */
import { useState } from 'react'
import { bulk } from '../../../node-core/contract/api/library/bulk.ts'
import { type ProjectChange, projects } from '../../../node-core/contract/api/library/projects.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import { type Toast, useToast } from '../../components/overlays/toasts.tsx'
import { useWrite } from '../../queries/write.ts'

export type BulkAction = { kind: 'tag'; tag: string; on: boolean } | { kind: 'archive'; on: boolean } | { kind: 'delete' }
interface Job {
  action: BulkAction
  ids: readonly ConversationId[]
}

const BATCH = 500

export const batchesOf = <T>(items: readonly T[], size: number): T[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, at) => items.slice(at * size, (at + 1) * size))

function send(call: Call, action: BulkAction, conversations: ConversationId[]) {
  if (action.kind === 'tag') return call(bulk['conversations.tag'], { conversations, tag: action.tag, on: action.on })
  if (action.kind === 'archive') return call(bulk['conversations.archive'], { conversations, archived: action.on })
  return call(bulk['conversations.delete-many'], { conversations })
}

interface Listeners {
  /** After a failure, with the conversations that need no second try. */
  stopped(finished: ReadonlySet<ConversationId>): void
  deleted(ids: readonly ConversationId[]): void
  done(): void
}

export function useBulkActions({ stopped, deleted, done }: Listeners) {
  const text = useText()
  const toast = useToast()
  const [progress, setProgress] = useState<{ done: number; total: number }>()
  const undo = useWrite((call, work: (call: Call) => Promise<unknown>) => work(call), {
    confirm: () => text('library.told.undone'),
  })
  const undoing = (work: (call: Call) => Promise<unknown>) => ({ words: text('library.undo'), act: () => void undo.run(work) })

  function report(action: BulkAction, changed: readonly ConversationId[], missing: number): Toast {
    const name = action.kind === 'delete' ? 'deleted' : (`${action.kind}.${action.on ? 'on' : 'off'}` as const)
    const words = [
      text(`organize.done.${name}`, { count: changed.length, tag: 'tag' in action ? action.tag : '' }),
      ...(missing > 0 ? [text('organize.done.missing', { count: missing })] : []),
    ].join(' ')
    if (action.kind === 'delete' || changed.length === 0) return { words }
    const reverse = async (call: Call): Promise<void> => {
      for (const some of batchesOf(changed, BATCH)) await send(call, { ...action, on: !action.on }, some)
    }
    return { words, action: undoing(reverse) }
  }

  const write = useWrite(
    async (call, { action, ids }: Job): Promise<Toast> => {
      const [finished, changed]: [ConversationId[], ConversationId[]] = [[], []]
      let missing = 0
      try {
        for (const some of batchesOf(ids, BATCH)) {
          setProgress({ done: finished.length, total: ids.length })
          const outcome = await send(call, action, some)
          finished.push(...some)
          changed.push(...outcome.changed)
          missing += outcome.missing
          if (action.kind === 'delete') deleted(some)
        }
        return report(action, changed, missing)
      } catch (error) {
        stopped(new Set(finished))
        if (changed.length > 0) toast(report(action, changed, missing))
        throw error
      } finally {
        setProgress(undefined)
      }
    },
    { confirm: (answer) => answer, done },
  )

  function moved({ movedFrom = [], madePrivate }: ProjectChange): void {
    // Only a move into a private project is reversed by lifting Private.
    const reverse = async (call: Call): Promise<void> => {
      for (const move of movedFrom) await call(projects['projects.move'], { ...move, lift: madePrivate > 0 })
    }
    const count = movedFrom.reduce((sum, { conversations }) => sum + conversations.length, 0)
    toast({ words: text('organize.done.moved', { count }), ...(count > 0 && { action: undoing(reverse) }) })
  }
  return { ...write, progress, moved }
}
