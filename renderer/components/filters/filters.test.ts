import { describe, expect, it } from 'vitest'
import { countFilters, filterInput, libraryDefaults, searchDefaults, toggled } from './filters.ts'

const now = new Date(2026, 2, 31, 15, 30).getTime()

describe('conversation list filters', () => {
  it('by default exclude archived conversations from the library, but not from search results', () => {
    expect(filterInput(searchDefaults, now)).toEqual({})
    expect(filterInput(libraryDefaults, now)).toEqual({ archived: false })
    expect(countFilters(libraryDefaults, libraryDefaults)).toBe(0)
    expect(countFilters(searchDefaults, searchDefaults)).toBe(0)
  })

  it('accept several sources, such as ChatGPT and Claude, and count each source as one active filter', () => {
    const two = toggled(toggled(libraryDefaults, 'source', 'chatgpt'), 'source', 'claude')
    expect(filterInput(two, now)).toEqual({ source: ['chatgpt', 'claude'], archived: false })
    expect(countFilters(two, libraryDefaults)).toBe(2)
    expect(toggled(two, 'source', 'chatgpt').source).toEqual(['claude'])
  })

  it('turn a date range into timestamps from local midnight on its first day to the end of its last day', () => {
    expect(filterInput({ ...searchDefaults, period: 'week' }, now)).toEqual({ from: new Date(2026, 2, 25).getTime() })
    expect(filterInput({ ...searchDefaults, period: 'custom', first: '2026-03-01', last: '2026-03-31' }, now)).toEqual({
      from: new Date(2026, 2, 1).getTime(),
      to: new Date(2026, 3, 1).getTime(),
    })
    expect(filterInput({ ...searchDefaults, period: 'custom', first: '', last: 'soon' }, now)).toEqual({})
  })
})
