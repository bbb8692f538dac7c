import { useQueryClient } from '@tanstack/react-query'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import { imports } from '../../../node-core/contract/api/library/imports.ts'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { usePages, useRead } from '../api.ts'
import { reloaderOf } from '../changes.ts'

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

/** For uploads and streams, which do not use `useWrite`. Returns a function that reloads what an import can change. */
export function useImportsChanged(): () => Promise<void> {
  const reloader = reloaderOf(useQueryClient())
  return () => reloader.reload([{ kind: 'library' }, { kind: 'account' }])
}
