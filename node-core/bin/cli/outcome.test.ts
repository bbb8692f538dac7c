import { expect, it } from 'vitest'
import { VivimError } from '../../contract/errors.ts'
import { fail } from './outcome.ts'

it('prints a corrupt-database error with its detail and a hint to run “vivim doctor”, and returns exit code 1', () => {
  const output: string[] = []
  const terminal = { json: false, say: (line: string) => void output.push(line) }
  expect(fail(new VivimError('storage-corrupt', 'A stored file is damaged.'), terminal)).toBe(1)
  expect(output).toEqual([
    'vivim: The database is damaged. Restore it from a backup.',
    'A stored file is damaged.',
    expect.stringContaining('“vivim doctor”'),
  ])
})
