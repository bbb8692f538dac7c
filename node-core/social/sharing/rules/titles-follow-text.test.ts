import { expect, it } from 'vitest'
import { followText, typedChoices } from './titles-follow-text.ts'

const prompt = (text) => ({ message: 'm', role: 'user', kind: 'prose', text })
const titleAfter = (title, before, after) =>
  followText({ title, headings: [] }, { shared: [prompt(after)], takenOut: [before] }).title

it.each([
  ['its question', 'Is 12 Orchard Lane damp?', 'Is 12 Orchard Lane damp?', 'Is my old flat damp?'],
  ['one word of its question', 'Damp in Orchard house', 'Is the Orchard house damp?', 'Is the old house damp?'],
  ['a word in another case', 'ORCHARD damp', 'Is the orchard house damp?', 'Is the old house damp?'],
  ['a name in Japanese', '田中さんへの手紙', '田中さんに送る手紙を書いてください', '友人に送る手紙を書いてください'],
  ['a name in Korean', '김민수 생일 선물', '김민수에게 줄 생일 선물을 추천해줘', '친구에게 줄 생일 선물을 추천해줘'],
  ['words that now stand apart', 'Mill Lane', 'Is Mill Lane near the mill?', 'Is this lane near the mill?'],
])('derives a title again that repeats %s', (_, title, before, after) => {
  expect(titleAfter(title, before, after)).toBe(after)
})

it.each([
  ['has none of the corrected words', 'Damp walls', 'Is 12 Orchard Lane damp?', 'Is my flat damp?'],
  ['has only a piece of a corrected word', 'Art and damp', 'Is my apartment damp?', 'Is my flat damp?'],
  ['has a stand-in', 'Letter to [redacted name]', 'A letter to [redacted name]', 'A letter to Bo'],
])('keeps a title that %s', (_, title, before, after) => {
  expect(titleAfter(title, before, after)).toBe(title)
})

it('changes a suggested heading, but not a typed one', () => {
  const headings = [
    { items: ['a'], text: 'Is Orchard Lane damp?', from: 'm' },
    { items: ['b'], text: 'Orchard Lane', from: 'not shared' },
    { items: ['c'], text: 'Orchard Lane' },
  ]
  const text = { shared: [prompt('Is my old flat damp?')], takenOut: ['Is Orchard Lane damp?'] }
  expect(followText({ title: undefined, headings }, text).headings?.map((one) => one.text)).toEqual([
    'Is my old flat damp?',
    '',
    'Orchard Lane',
  ])
})

it('treats a stored title that equals the derived one as derived', () => {
  const headings = [
    { items: ['a'], text: 'Damp' },
    { items: ['b'], text: 'Mould' },
  ]
  const stored = (title) => ({ source: { title, headings }, selection: { title: 'Damp', lasts: ['a-1'] }, content: { title } })
  expect(typedChoices(stored('Damp'))).toEqual({ headings: [{ ...headings[0], from: 'a-1' }, headings[1]] })
  expect(typedChoices(stored('My flat'))).toEqual({ title: 'My flat', headings })
})
