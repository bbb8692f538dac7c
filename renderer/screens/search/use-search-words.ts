/** The search screen's words and filters. They are typed, handed over by another screen, or those of the subject or saved search in the address. */
import { useEffect } from 'react'
import { useSearchParams } from 'wouter'
import { libraryOverview } from '../../../node-core/contract/api/library/overview.ts'
import { useEntryState } from '../../app/entry-state.ts'
import { type Filters, searchDefaults } from '../../components/filters/filters.ts'
import { useRead } from '../../queries/api.ts'
import { useSavedSearches } from '../../queries/library/saved-searches.ts'
import { onPendingQuery, takePendingQuery } from './pending-query.ts'

export function useSearchWords() {
  const [words, setWords] = useEntryState('words', '')
  const [filters, setFilters] = useEntryState<Filters>('filters', searchDefaults)
  const [named, setNamed] = useEntryState<{ id: string; name: string; q: string } | undefined>('named', undefined)
  useEffect(() => {
    function take(): void {
      const q = takePendingQuery()
      if (q === undefined) return
      setWords(q)
      setNamed(undefined)
    }
    take()
    return onPendingQuery(take)
  }, [setWords, setNamed])

  const [address, setAddress] = useSearchParams()
  const searches = useSavedSearches()
  const saved = searches.data?.find(({ id }) => id === address.get('saved'))
  const subjectId = address.get('subject')
  const subjects = useRead(libraryOverview['library.subjects'], {}, { enabled: subjectId !== null && subjectId !== named?.id })
  const given = saved ?? subjects.data?.items.find(({ id }) => id === subjectId)
  useEffect(() => {
    if (!given || given.id === named?.id) return
    setWords(given.q)
    setFilters({ ...searchDefaults, ...saved?.filters } as Filters)
    setNamed(given)
  }, [given, saved, named, setWords, setFilters, setNamed])
  /** Removes the subject or the saved search from the address, once the user has changed the search. */
  function leave(): void {
    setAddress({}, { replace: true })
    setNamed(undefined)
  }
  return {
    words,
    filters,
    /** The read that gives the words of the address's subject or saved search. */
    source: address.has('saved') ? searches : subjectId === null ? undefined : subjects,
    /** Set while the words are those of a subject or a saved search. They are complete, so nothing near them is wanted. */
    name: named?.q === words ? named.name : undefined,
    setWords(next: string): void {
      if (address.has('saved') || address.has('subject')) leave()
      setWords(next)
    },
    setFilters(next: Filters): void {
      if (address.has('saved')) leave()
      setFilters(next)
    },
  }
}
