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

it('finds a revealed name in an attached file', () => {
  const [before, after] = [
    version('Hi', 'Author: [redacted name 1]\nimport os'),
    version('Hi', 'Author: Ilse Brambati\nimport os'),
  ]
  expect(revealedBetween(before, after)).toEqual(['Ilse Brambati'])
})

it('takes nothing from an answer that was written again', () => {
  expect(revealedBetween(version('Write to [redacted email] today.'), version('Better ring them at noon.'))).toEqual([])
})
