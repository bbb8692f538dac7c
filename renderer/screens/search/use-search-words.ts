/** The search screen's words and filters. They are typed, handed over by another screen, or those of a saved search. */
import { useEffect } from 'react'
import { useSearchParams } from 'wouter'
import { useEntryState } from '../../app/entry-state.ts'
import { type Filters, searchDefaults } from '../../components/filters/filters.ts'
import { useSavedSearches } from '../../queries/library/saved-searches.ts'
import { onPendingQuery, takePendingQuery } from './pending-query.ts'

export function useSearchWords() {
  const [words, setWords] = useEntryState('words', '')
  const [filters, setFilters] = useEntryState<Filters>('filters', searchDefaults)
  const [named, setNamed] = useEntryState<{ id?: string; name: string; q: string } | undefined>('named', undefined)
  useEffect(() => {
    function take(): void {
      const { words: q, name } = takePendingQuery() ?? {}
      if (q === undefined) return
      setWords(q)
      setNamed(name === undefined ? undefined : { name, q })
    }
    take()
    return onPendingQuery(take)
  }, [setWords, setNamed])

  const [address, setAddress] = useSearchParams()
  const saved = useSavedSearches().data?.find(({ id }) => id === address.get('saved'))
  useEffect(() => {
    if (!saved || saved.id === named?.id) return
    setWords(saved.q)
    setFilters({ ...searchDefaults, ...saved.filters } as Filters)
    setNamed(saved)
  }, [saved, named, setWords, setFilters, setNamed])
  /** Once it is changed, it is no longer the saved search. */
  function leave(): void {
    if (!address.has('saved')) return
    setAddress({}, { replace: true })
    setNamed(undefined)
  }
  return {
    words,
    filters,
    /** Set while the words are those of a subject or a saved search. They are complete, so nothing near them is wanted. */
    name: named?.q === words ? named.name : undefined,
    setWords(next: string): void {
      leave()
      setWords(next)
    },
    setFilters(next: Filters): void {
      leave()
      setFilters(next)
    },
  }
}
