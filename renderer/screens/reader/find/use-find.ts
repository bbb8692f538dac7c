import { useQueryClient } from '@tanstack/react-query'
import { useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { useClient } from '../../../app/client-context.tsx'
import { loadUnits, type Unit, type UnitSource } from '../../../queries/library/units.ts'
import { type Match, matchesIn } from './find.ts'

/** Maximum units to search, far above real conversation sizes. */
const maxUnits = 50_000

export interface FindState {
  readonly query: string
  setQuery(query: string): void
  /** Matches found so far. */
  readonly matches: number
  /** Zero-based index of the current match. */
  readonly current: number
  readonly match: Match | undefined
  readonly searching: boolean
  /** Whether the conversation exceeds the search limit. */
  readonly partial: boolean
  move(step: 1 | -1): void
}

/** Loads and searches all units of a path, starting with the first match from `top`. `show` scrolls to a match. */
export function useFind(
  path: UnitSource,
  options: { open: boolean; total: number; showHidden: boolean; top: () => number; show: (match: Match) => void },
): FindState {
  const { open, total, showHidden } = options
  const client = useClient()
  const queries = useQueryClient()
  const [query, setQuery] = useState('')
  const [units, setUnits] = useState<readonly Unit[]>([])
  const [at, setAt] = useState<{ query: string; match: Match } | undefined>()
  const latest = useRef(options)
  latest.current = options
  const wanted = Math.min(total, maxUnits)

  useEffect(() => {
    if (!open || wanted === 0) return
    if ('shared' in path) return setUnits(path.units)
    const abort = new AbortController()
    const all: Unit[] = []
    let shown = 0
    const loaded = (some: readonly Unit[]) => {
      all.push(...some)
      // Update each time the count doubles: early first results and few renders.
      if (all.length < wanted && all.length < shown * 2) return
      shown = all.length
      setUnits([...all])
    }
    loadUnits(queries, client, path, 0, wanted, { signal: abort.signal, loaded }).catch(() => {
      // Search what did load. The rows show their own errors.
    })
    return () => abort.abort()
  }, [open, wanted, queries, client, path])

  const matches = useMemo(() => (open ? matchesIn(units, query.trim(), showHidden) : []), [open, units, query, showHidden])
  const same = (one: Match, other: Match) => one.index === other.index && one.nth === other.nth
  const current = at?.query === query ? matches.findIndex((match) => same(match, at.match)) : -1

  const go = useCallback((match: Match | undefined, of: string) => {
    if (!match) return
    setAt({ query: of, match })
    latest.current.show(match)
  }, [])
  // For a new query, jump to the first match from the current position.
  useEffect(() => {
    if (!open || current !== -1 || matches.length === 0) return
    const top = latest.current.top()
    go(matches.find(({ index }) => index >= top) ?? matches[0], query)
  }, [open, current, matches, query, go])

  return {
    query,
    setQuery,
    matches: matches.length,
    current: Math.max(current, 0),
    match: current === -1 ? undefined : matches[current],
    searching: open && units.length < wanted,
    partial: total > maxUnits,
    move: (step) => go(matches[(current + step + matches.length) % matches.length], query),
  }
}
