import { savedSearches } from '../../../node-core/contract/api/library/saved-searches.ts'
import { useItems } from '../api.ts'

export const useSavedSearches = () => useItems(savedSearches['saved-searches.list'])
