import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { isSourceLink, maskSourceLinks, numberLink, withSourceLinks } from './source-links.ts'

const source = { number: 1, url: 'https://a.example/' }
const link = '[[1]](https://a.example/)'
/** The cited passage ends at the `^`. */
const linked = (text: string) =>
  withSourceLinks(text.replace('^', ''), [{ ...source, start: 0, end: text.indexOf('^') }], () => true)

it.each([
  ['Dig!^ Sow.', `Dig! ${link} Sow.`],
  ['Dig.\n\n^', `Dig. ${link}\n\n`],
  ['Run `d^ig` now', `Run \`dig\` ${link} now`],
  ['See [th^is](https://b.example).', `See [this](https://b.example) ${link}.`],
  ['| a | b |^\n| c | d |', `| a | b ${link}|\n| c | d |`],
])('puts a link where it renders as one, in %j', (text, expected) => expect(linked(text).text).toBe(expected))

it('leaves a code block unchanged, and returns its source', () => {
  expect(linked('```\ndig^\n```')).toMatchObject({ text: '```\ndig\n```', unplaced: [source] })
})

it('removes the marker of a source that may not be named', () => {
  expect(withSourceLinks('Dig.【4†lease】', [{ ...source, start: 4, end: 13 }], () => false)).toEqual({
    text: 'Dig.',
    unplaced: [],
  })
})

it('writes one whole link for any address and title', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a ()[]"\\|<>\n!') })
  await fc.assert(
    fc.property(text, text, (path, title) => {
      const written = numberLink({ number: 2, url: `https://a.example/${path}`, title })
      expect(isSourceLink(written)).toBe(true)
      expect(maskSourceLinks(written)).toHaveLength(written.length)
    }),
  )
})

it('replaces a whole marker once when one of its ranges counts code points', () => {
  const ranges = [
    { ...source, start: 5, end: 14 },
    { ...source, start: 6, end: 15 },
  ]
  expect(withSourceLinks('🌱Dig.【4†lease】 Sow.', ranges, () => true).text).toBe(`🌱Dig. ${link} Sow.`)
})
