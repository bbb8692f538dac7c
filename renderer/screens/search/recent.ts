/** Recent searches, newest first. Never persisted. */
const most = 10
let searched: readonly string[] = []

export function rememberSearch(words: string): void {
  const term = words.trim()
  if (term !== '') searched = [term, ...searched.filter((one) => one !== term)].slice(0, most)
}

export const recentSearches = (): readonly string[] => searched
