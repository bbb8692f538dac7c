import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import { imports } from '../../../node-core/contract/api/library/imports.ts'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { usePages, useRead, useReload, useWrite } from '../api.ts'

export type ImportRun = Output<(typeof imports)['imports.list']>['items'][number]
export type ImportState = ImportRun['state']
export type ImportFinding = ImportReport['warnings'][number]
export type ImportReport = Output<(typeof imports)['imports.report']>

export { sampleName } from '../../../node-core/contract/api/library/imports.ts'

const activeStates: readonly ImportState[] = ['receiving', 'waiting', 'checking', 'importing']
/** Whether an import is queued or running. */
export const isInProgress = ({ state }: { readonly state: ImportState }): boolean => activeStates.includes(state)

/** Every import, newest first, a page at a time. */
export function useImports() {
  const { items: runs, ...rest } = usePages(imports['imports.list'], {})
  return { ...rest, runs }
}

/** One import. */
export const useImport = (id: ImportId) => useRead(imports['imports.get'], { import: id })

/** The report of a finished import. */
export const useImportReport = (id: ImportId, ended: boolean) =>
  useRead(imports['imports.report'], { import: id }, { enabled: ended })

/** Conversations that an import added or changed, newest first. */
export const useImportedConversations = (id: ImportId) => usePages(conversations['conversations.list'], { import: id, limit: 25 })

/** Returns a function that reloads the queries that an import can affect. */
export const useImportsChanged = () => useReload('imports', 'conversations', 'facets', 'status', 'storage', 'search')

export const useCancelImport = () => useWrite(imports['imports.cancel'], { onSettled: useImportsChanged() })
export const useResumeImport = () => useWrite(imports['imports.resume'], { onSettled: useImportsChanged() })
export const useUndoImport = () => useWrite(imports['imports.undo'], { onSettled: useImportsChanged() })
