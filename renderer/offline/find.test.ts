import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { findMatches, queryOf, snippetOf } from './find.ts'

const found = (text: string, words: string, prefix = false) =>
  findMatches(text, queryOf(words, prefix))?.map(([from, to]) => text.slice(from, to))

describe('offline text search', () => {
  it('matches all words in any order, ignoring case and accents', () => {
    expect(found('Crème Brûlée at home', 'home creme')).toEqual(['Crème', 'home'])
    expect(found('Crème at home', 'creme away')).toBeUndefined()
    expect(found('ﬁne print', 'fine')).toEqual(['ﬁne'])
  })

  it('matches the start of a word only when the query term ends in * or is still being typed', () => {
    expect(found('hydration', 'hydra')).toBeUndefined()
    expect(found('hydration', 'hydra', true)).toEqual(['hydration'])
    expect(found('hydration of rye', 'hydra* rye')).toEqual(['hydration', 'rye'])
    expect(found('dehydration', 'hydra*')).toBeUndefined()
  })

  it('matches a quoted phrase only in that word order, and rejects text that has a word excluded with a minus sign', () => {
    expect(found('less water, more salt', '"more salt"')).toEqual(['more', 'salt'])
    expect(found('salt, more', '"more salt"')).toBeUndefined()
    expect(found('less water', 'water -less')).toBeUndefined()
    expect(found('water', '-less')).toBeUndefined()
  })

  it('follows the node’s rules for OR, plurals and camel case', () => {
    expect(found('Green tea', 'coffee OR tea green')).toEqual(['Green', 'tea'])
    expect(found('Black or green', 'coffee OR tea green')).toBeUndefined()
    expect(found('two batteries', 'battery')).toEqual(['batteries'])
    expect(found('parseHttpResponse', 'HttpResponse')).toEqual(['HttpResponse'])
  })

  it('finds words of scripts that have no spaces between them', () => {
    expect(found('月はなぜ同じ面を見せる', '同じ面')).toEqual(['同じ', 'じ面'])
  })

  it('highlights only ranges inside the text, for any text', async () => {
    await fc.assert(
      fc.property(
        fc.string({ unit: 'grapheme' }),
        fc.string({ unit: 'grapheme', minLength: 1 }),
        fc.boolean(),
        (text, words, prefix) => {
          for (const [from, to] of findMatches(`${words} ${text}`, queryOf(words, prefix)) ?? []) {
            expect(from).toBeLessThan(to)
            expect(to).toBeLessThanOrEqual(words.length + 1 + text.length)
          }
        },
      ),
    )
  })

  it('returns a short snippet around the first match in a long text, with the match highlighted', () => {
    const text = `${'a '.repeat(200)}needle ${'b '.repeat(200)}`
    const { text: shown, marks } = snippetOf(text, queryOf('needle', false))
    expect(marks.map(([from, to]) => shown.slice(from, to))).toEqual(['needle'])
    expect(shown.length).toBeLessThan(250)
  })
})
