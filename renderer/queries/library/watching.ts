import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type FolderSuggestion, type WatchedFolder, watching } from '../../../node-core/contract/api/library/watching.ts'
import type { Input } from '../../../node-core/contract/method.ts'
import { useClient } from '../../app/client-context.tsx'
import { useItems } from '../api.ts'

export type { FolderSuggestion, WatchedFolder }

const key = ['watched-folders']

export const useWatchedFolders = () => useItems(watching['watching.list'], { watch: true })

/** Folders of the node's machine that could be watched. */
export const useFolderSuggestions = () => useItems(watching['watching.suggest'])

export function useWatch() {
  const { call } = useClient()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (folder: Input<(typeof watching)['watching.set']>) => call(watching['watching.set'], folder),
    onSettled: () => queries.invalidateQueries({ queryKey: key }),
  })
}

export function useUnwatch() {
  const { call } = useClient()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (path: string) => call(watching['watching.remove'], { path }),
    onSettled: () => queries.invalidateQueries({ queryKey: key }),
  })
}
