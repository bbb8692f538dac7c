import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { type ImportReasonCode, importReason, importReasons, knownReason, wordsOf } from './import-reasons.ts'

const root = join(import.meta.dirname, '../..')

describe('messages that explain an import problem', () => {
  it('start in lower case, have no final full stop, and contain only well-formed placeholders', () => {
    for (const [code, sentence] of Object.entries(importReasons)) {
      expect(sentence, code).toMatch(/^[a-z].*[^.\s]$/)
      expect(sentence.replace(/\{[a-z]+(, number)?\}/g, ''), code).not.toMatch(/[{}]/)
    }
    expect(wordsOf(importReason('ends-early', { byte: 5, size: 12 }))).toBe('it ends at byte 5 of 12')
    expect(wordsOf(importReason('no-id', { field: 'uuid' }))).toBe('it has no id (no “uuid”)')
  })

  it('each have a code that appears in at least one non-test source file', () => {
    const sources = globSync(['{library,app}/**/*.ts', 'contract/library/not-understood.ts'], { cwd: root })
      .filter((path) => !path.endsWith('.test.ts'))
      .map((path) => readFileSync(join(root, path), 'utf8'))
      .join()
    const unused = Object.keys(importReasons).filter((code) => !sources.includes(`'${code}'`))
    expect(unused).toEqual([])
  })

  it('truncate a long value quoted from the imported file to under 300 characters', () => {
    const { params } = importReason('cycle', { message: 'x'.repeat(5000) })
    expect(String(params['message']).length).toBeLessThan(300)
    expect(wordsOf(importReason('cycle', { message: '{field} $&' }))).toBe('its messages form a cycle (at {field} $&)')
  })

  it('are found by their code, but not when the code is unknown or a required parameter is missing', () => {
    const codes = Object.keys(importReasons) as ImportReasonCode[]
    for (const code of codes) {
      const names = [...importReasons[code].matchAll(/\{(\w+)(, number)?\}/g)]
      const params = Object.fromEntries(names.map(([, name, number]) => [name, number ? 7 : 'seven']))
      expect(knownReason({ code, params })).toEqual({ code, params })
      if (names.length > 0) expect(knownReason({ code })).toBeUndefined()
    }
    expect(knownReason({})).toBeUndefined()
    expect(knownReason({ code: 'of-a-later-version' })).toBeUndefined()
    expect(knownReason({ code: 'toString' })).toBeUndefined()
    expect(knownReason({ code: 'no-id', params: { field: 5 } })).toBeUndefined()
  })
})
