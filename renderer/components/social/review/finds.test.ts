import { expect, it } from 'vitest'
import { MAX_PHRASE_LENGTH } from '../../../../node-core/contract/api/social/shares.ts'
import { withChoice, withPhrases } from './finds.ts'

it('cuts a long selection into phrases that the node takes, and loses none of it', () => {
  const text = Array.from({ length: 3333 }, (_, n) => `😀${String.fromCodePoint(0x4e00 + n)}`).join('')
  const phrases = withPhrases({}, [text])
  if (typeof phrases === 'string') throw new Error(phrases)
  expect(phrases.every((one) => one.length <= MAX_PHRASE_LENGTH && one.isWellFormed())).toBe(true)
  expect(phrases.join('')).toBe(text)
})

it('refuses a selection of more passages than a share can hide', () => {
  expect(
    withPhrases(
      {},
      Array.from({ length: 101 }, (_, n) => `passage ${n}`),
    ),
  ).toBe('long')
})

it('refuses more single choices than a share can hold', () => {
  expect(withChoice({ accept: Array.from({ length: 500 }, (_, n) => String(n)) }, ['new'], true)).toBeUndefined()
})
