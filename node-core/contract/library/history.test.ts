import { expect, it } from 'vitest'
import type { Part } from '../content.ts'
import { historyOf } from './history.ts'

const version = (text: string): Part => ({ type: 'artifact', id: 'plan', kind: 'text/markdown', title: 'Plan', text })
const file = (name: string, text?: string): Part => ({
  type: 'attachment',
  kind: 'file',
  name,
  mime: '',
  pointer: '',
  ...(text && { text }),
})
const result = `${'row '.repeat(1000)}last row`
const messages = [
  { role: 'user', parts: [file('lease.pdf', 'The rent is due monthly.'), file('door.png')] },
  { role: 'assistant', parts: [version('First draft'), { type: 'tool-result', text: result }, version('Final draft')] },
] satisfies Parameters<typeof historyOf>[0]

it('keeps tool results, the text of files and each document’s last version in a whole history', () => {
  const { prompt, omitted, missingFiles } = historyOf(messages, 100_000, { whole: true })
  for (const text of [result, 'The rent is due monthly.', 'Final draft', 'Earlier version of the document “Plan”'])
    expect(prompt).toContain(text)
  expect(prompt).not.toContain('First draft')
  expect({ omitted, missingFiles }).toEqual({ omitted: 0, missingFiles: ['door.png'] })
})

it('names every file as missing from a history that is not whole', () => {
  const { prompt, missingFiles } = historyOf(messages, 100_000)
  expect(prompt).not.toMatch(/last row|The rent/)
  expect(missingFiles).toEqual(['lease.pdf', 'door.png'])
})
