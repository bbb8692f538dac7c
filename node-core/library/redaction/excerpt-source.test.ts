import { expect, it } from 'vitest'
import { assistantFilter } from './assistant-filter.ts'
import { excerptSourceOf, placesIn } from './excerpt-source.ts'

const sourceOf = (...texts: string[]) => excerptSourceOf(texts.map((text) => ({ role: 'user', parts: [{ type: 'text', text }] })))

it('returns a piece once, however many words and copies lead to it', () => {
  const text = 'Compare build42 with build43.'
  expect(placesIn(sourceOf(text, text), ['build42', 'build43'], [])).toEqual([{ text, words: ['build42', 'build43'] }])
})

it('removes a cut password whose place overlaps that of a harmless word', async () => {
  const source = sourceOf(`For build42${' and so on'.repeat(60)}, set DB_PASSWORD=kT9vQx2LmZ7pRw4B`)
  const excerpts = await assistantFilter({}).excerpts(['build42 took kT9vQx2L…'], async () => source)
  expect(excerpts).toEqual(['build42 took [redacted secret]…'])
})
