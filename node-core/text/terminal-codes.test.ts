import { expect, it } from 'vitest'
import { offsetWithCodes, withoutTerminalCodes } from './terminal-codes.ts'

it('finds each character of the plain text in the text with its codes', () => {
  const text = '\x1b[1m\x1b[31mab\x1b[0m \x1b]8;;https://a.example\x07c\x1b]8;;\x1b\\d'
  expect(withoutTerminalCodes(text)).toBe('ab cd')
  expect([0, 1, 2, 3, 4].map((at) => text[offsetWithCodes(text, at)]).join('')).toBe('ab cd')
})
