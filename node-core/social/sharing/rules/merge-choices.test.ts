import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { headingMarkdown, headingUnit } from '../../../contract/social/parts.ts'
import { unitedSource } from './merge-choices.ts'
import { commonContents } from './merge-contents.ts'

const some = fc.option(fc.subarray(['a', 'b', 'c', 'd']), { nil: undefined })
const flag = fc.option(fc.boolean(), { nil: undefined })
const source = fc.record({ redact: some, keep: some, omit: some, include: some, attachments: flag, hidePersonal: flag })
const options = { seed: 1, numRuns: 200 }

it('unites what two versions hide, and keeps only what both kept', async () => {
  await fc.assert(
    fc.property(source, source, (own, other) => {
      const merged = unitedSource(own as never, { source: other, texts: [], selects: true } as never)
      for (const one of [own, other]) {
        for (const list of ['redact', 'omit'] as const)
          expect(merged[list] ?? []).toEqual(expect.arrayContaining(one[list] ?? []))
        for (const list of ['keep', 'include'] as const)
          expect(one[list] ?? []).toEqual(expect.arrayContaining(merged[list] ?? []))
        if (one.attachments === false) expect(merged.attachments).toBe(false)
        if (one.hidePersonal) expect(merged.hidePersonal).toBe(true)
      }
    }),
    options,
  )
})

it('keeps a heading’s text only if both versions have it', async () => {
  const texts = fc.subarray(['a', 'b', 'c'])
  const headed = (some: string[]) => ({ headings: some.map((text) => ({ items: [text], text })) })
  await fc.assert(
    fc.property(texts, texts, (own, other) => {
      const { headings } = unitedSource(headed(own) as never, { source: headed(other), texts: [], selects: true } as never)
      expect(headings).toEqual(own.map((text) => ({ items: [text], text: other.includes(text) ? text : '' })))
    }),
    options,
  )
})

it('keeps a heading that the other version has under another number', () => {
  const contentsOf = (...texts: string[]) => {
    const units = texts.flatMap((text, at) => [
      headingUnit(headingMarkdown(at + 1, text)),
      { role: 'assistant', kind: 'prose', text: `On ${text}` },
    ])
    return { content: { units, attachments: [] }, files: [] } as never
  }
  const { units } = commonContents(contentsOf('bees', 'plums'), contentsOf('plums')).content
  expect(units.map(({ text }) => text.trim())).toEqual(['## 2. plums', 'On plums'])
})

it('keeps the people whom either version asks for consent', () => {
  const other = { source: { stakeholders: ['bo@example.org'] }, texts: [], selects: false }
  expect(unitedSource({ stakeholders: ['cy@example.org'] }, other as never).stakeholders).toEqual([
    'cy@example.org',
    'bo@example.org',
  ])
})

it('takes only the texts that the other version changed', () => {
  const other = { source: { title: 'Theirs', comment: 'Theirs' }, texts: ['title', 'warning'], selects: false }
  const own = { title: 'Own', comment: 'Own', warning: 'Own' }
  expect(unitedSource(own, other as never)).toEqual({ title: 'Theirs', comment: 'Own' })
})

it('keeps exactly the units and files that both versions have', async () => {
  const numbers = fc.subarray([0, 1, 2, 3, 4, 5, 6, 7])
  /** Every third unit is a file. */
  function contentsOf(kept: number[]) {
    const files = kept.filter((n) => n % 3 === 0)
    const units = kept.map((n) => ({
      role: 'user',
      kind: 'prose',
      text: `${n}`,
      ...(n % 3 === 0 && { attachment: files.indexOf(n) }),
    }))
    return {
      content: { units, attachments: files.map((n) => ({ name: `${n}` })) },
      files: files.map((n) => Uint8Array.of(n)),
    } as never
  }
  await fc.assert(
    fc.property(numbers, numbers, (own, other) => {
      expect(commonContents(contentsOf(own), contentsOf(other))).toEqual(contentsOf(own.filter((n) => other.includes(n))))
    }),
    options,
  )
})
