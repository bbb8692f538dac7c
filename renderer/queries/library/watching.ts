import { type FolderSuggestion, type WatchedFolder, watching } from '../../../node-core/contract/api/library/watching.ts'
import { useItems } from '../api.ts'

export type { FolderSuggestion, WatchedFolder }

export const useWatchedFolders = () => useItems(watching['watching.list'], { watch: true })

/** Folders of the node's machine that could be watched. */
export const useFolderSuggestions = () => useItems(watching['watching.suggest'], { fresh: true })
