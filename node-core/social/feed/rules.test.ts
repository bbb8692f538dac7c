import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { hashtagsIn, mentionsIn } from '../../contract/social/post-text.ts'
import { mergePages, type PageSource } from './merge-pages.ts'
import { mentionsHandle } from './rules.ts'

it('paginates two merged feeds newest first, returning every item exactly once even when timestamps are equal', async () => {
  type Item = { at: number; id: string }
  const newestFirst = (items: Item[]) => items.toSorted((a, b) => b.at - a.at)
  const sourceOf =
    (items: Item[]): PageSource<Item> =>
    async (cursor, limit) => {
      const start = Number(cursor ?? 0)
      const rows = items.map((item, n) => ({ sort: item.at, cursor: String(n + 1), version: item.id, open: () => item }))
      return { rows: rows.slice(start, start + limit), more: start + limit < items.length }
    }
  const times = fc.array(fc.nat(5))
  await fc.assert(
    fc.property(
      fc.tuple(times, times),
      fc.integer({ min: 1, max: 6 }),
      fc.integer({ min: 1, max: 6 }),
      async (given, limit, used) => {
        const lists = given.map((list, side) => newestFirst(list.map((at, n) => ({ at, id: `${side}.${n}` }))))
        const seen: (Item | undefined)[] = []
        let cursor: string | undefined
        do {
          const rows = (await mergePages(lists.map(sourceOf), cursor, limit)).slice(0, used)
          seen.push(...rows.map(({ row }) => row.open()))
          cursor = rows.at(-1)?.next ?? undefined
        } while (cursor)
        expect(seen).toEqual(newestFirst(lists.flat()))
      },
    ),
    { seed: 1 },
  )
})

it('extracts hashtags in any writing system from a post, but not from code spans, URLs or numbers such as #12', () => {
  expect(hashtagsIn('#Tea, #tea [#お弁当](x) #हिन्दी C# #12 `#include` https://a.example/#top &#x27;')).toEqual([
    'tea',
    'お弁当',
    'हिन्दी',
  ])
})

it('extracts @mentions from a post, but not from e-mail addresses or profile URLs', () => {
  expect(mentionsIn('@Bob@a.example. (@c@127.0.0.1:80) @dan, e@f.example https://a.example/@g')).toEqual([
    'bob@a.example',
    'c@127.0.0.1:80',
    'dan',
  ])
  expect([true, false].map((isPublic) => mentionsHandle('@bob', 'bob@a.example', isPublic))).toEqual([false, true])
})

it('extracts at most 20 hashtags and 20 mentions from any text, without duplicates', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'#@`.:aÉ1\ud800', ' #', ' @'), maxLength: 2000, size: 'max' })
  await fc.assert(
    fc.property(text, (given) =>
      [hashtagsIn(given), mentionsIn(given)].every((found) => found.length <= 20 && new Set(found).size === found.length),
    ),
    { seed: 1 },
  )
})
