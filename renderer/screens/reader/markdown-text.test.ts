import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { MessageId, UnitId } from '../../../node-core/contract/ids.ts'
import { fileName } from '../../components/format/file-name.ts'
import type { Unit } from '../../queries/library/units.ts'
import { documentOf, markdownOf, type SelectedUnit, sourceOf } from './markdown-text.ts'

const chosen = (message: string, number: number, text: string, index: number, more: Partial<Unit> = {}): SelectedUnit => ({
  index,
  unit: {
    id: `${message}-${number}` as UnitId,
    message: message as MessageId,
    role: 'assistant',
    kind: 'prose',
    text,
    part: 0,
    ...more,
  },
})

describe('selected parts of messages, copied as Markdown', () => {
  it('are joined in conversation order, with nothing between them, when they are adjacent in one message', async () => {
    await fc.assert(
      fc.property(fc.array(fc.string({ minLength: 1 }), { minLength: 1 }), (texts) => {
        const all = texts.map((text, at) => chosen('m', at, text, at))
        const whole = texts.join('').replace(/[\r\n]+$/, '')
        expect(sourceOf([...all].reverse())).toBe(`${whole}\n`)
      }),
    )
  })
  it('are separated by a blank line when they are not adjacent or belong to different messages', () => {
    const first = chosen('a', 0, 'One\n\n', 0)
    expect(markdownOf([first, chosen('a', 2, 'Three', 2)])).toBe('One\n\nThree\n')
    expect(markdownOf([first, chosen('b', 0, 'Two', 1)])).toBe('One\n\nTwo\n')
  })
  it('are wrapped in a code fence, longer than any fence in their text, when they are tool calls or tool results', () => {
    const result = chosen('a', 0, 'a\n```\nb', 0, { kind: 'tool-result' })
    expect(markdownOf([result])).toBe('````\na\n```\nb\n````\n')
    const call = chosen('a', 0, '', 0, { kind: 'tool-call', data: { q: 1 } })
    expect(markdownOf([call])).toBe('```json\n{\n  "q": 1\n}\n```\n')
  })
  it('get a title heading and a bold speaker name per message when exported as a file', () => {
    const all = [chosen('a', 0, 'Hello', 0, { role: 'user' }), chosen('b', 0, 'Good day', 1)]
    expect(documentOf('A title', all, ({ role }) => role)).toBe('# A title\n\n**user**\n\nHello\n\n**assistant**\n\nGood day\n')
  })
})

it('derives a file name from a conversation title, without characters such as / and : that file systems forbid', async () => {
  expect(fileName('What is a/b: “c”?', 'md')).toBe('What is a b “c”.md')
  expect(fileName('..', 'zip')).toBe('conversation.zip')
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (title) => {
      expect(fileName(title, 'md')).toMatch(/^[^<>:"/\\|?*\n]{1,80}\.md$/)
    }),
  )
})

it('keeps a title as text in a copied document', () => {
  expect(documentOf('![a](https://example.org/a.png)\n<b>', [], () => '')).toBe('# !\\[a]\\(https\\://example.org/a.png) \\<b>\n')
})

it('copies formulas with dollar signs, and tags as text', () => {
  expect(markdownOf([chosen('a', 0, 'In <module>, \\(x^2\\) grows.', 0)])).toBe('In \\<module>, $x^2$ grows.\n')
})
