import { expect, it } from 'vitest'
import { revealedBetween } from './still-hidden.ts'

const version = (text: string, file = '') => ({
  content: {
    units: [{ role: 'user' as const, kind: 'prose' as const, text }],
    attachments: [{ kind: 'file' as const, name: 'run.py', mime: 'text/plain', size: file.length }],
  },
  files: [Buffer.from(file)],
})

it.each([false, true])('finds a revealed name beside text that is newly hidden, with the same units known: %s', (isSame) => {
  const before = version('By [redacted name 1] <b>612</b> 345 678')
  expect(revealedBetween(before, version('By Ilse Brambati <b>[redacted phone]</b>'), isSame)).toEqual(['Ilse Brambati'])
})

it.each([
  ['By [redacted name 1].\nimport os', 'J. R. Brambati'],
  ['See [redacted]. Bye', 'acme.example'],
  ['To [redacted name 1], [redacted email]', 'Brambati, Ilse'],
])('finds the whole revealed text, although it has the same punctuation as follows it in %j', (text, hidden) => {
  const shown = text.replace(/\[redacted.*?\]/, hidden)
  expect(revealedBetween(version(text), version(shown), true)).toEqual([hidden])
})

it('finds a long list of revealed names', () => {
  const names = Array.from({ length: 20 }, () => 'Ilse Brambati').join('\n')
  const before = version(names.replaceAll('Ilse Brambati', '[redacted name 1]'))
  expect(revealedBetween(before, version(names), true)).toEqual([names])
})

it('finds a revealed name in an attached file', () => {
  const [before, after] = [
    version('Hi', 'Author: [redacted name 1]\nimport os'),
    version('Hi', 'Author: Ilse Brambati\nimport os'),
  ]
  expect(revealedBetween(before, after)).toEqual(['Ilse Brambati'])
})

it('finds nothing revealed in an answer that was rewritten', () => {
  expect(revealedBetween(version('Write to [redacted email] today.'), version('Better ring them at noon.'))).toEqual([])
})
