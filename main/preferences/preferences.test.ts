import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { shellMethods } from '../../node-core/contract/desktop/shell.ts'
import { testFolder } from '../../tests/kit/cleanup.ts'
import { createPreferences } from './preferences.ts'

let folder: string
let path: string
beforeEach(() => {
  folder = testFolder()
  path = join(folder, 'preferences.json')
})
const page = { senderFrame: null }

it('writes saved preferences to preferences.json, and loads them back unchanged', () => {
  const preferences = createPreferences(path, () => undefined).handlers
  expect(preferences['preferences.load'](undefined, page)).toBe(null)
  preferences['preferences.save']('{"theme":"dark","welcomed":true}', page)
  expect(preferences['preferences.load'](undefined, page)).toBe('{"theme":"dark","welcomed":true}')
  expect(readdirSync(folder)).toEqual(['preferences.json'])
  expect(readFileSync(path, 'utf8')).toBe('{"theme":"dark","welcomed":true}')
})

it('merges successive preference changes into one file, and rejects a change that would exceed the file’s size limit', () => {
  const reported: string[] = []
  const save = createPreferences(path, (kept) => reported.push(kept)).handlers['preferences.save']
  for (const some of ['{"language":"de","theme":"light"}', '{"theme":"dark"}']) save(some, page)
  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual({ language: 'de', theme: 'dark' })
  expect(reported.at(-1)).toBe(readFileSync(path, 'utf8'))
  // Too much of them could not be read again.
  expect(() => save(JSON.stringify({ one: 'x'.repeat(2000) }), page)).not.toThrow()
  expect(() => save(JSON.stringify({ two: 'x'.repeat(2000) }), page)).toThrow()
  expect(JSON.parse(readFileSync(path, 'utf8'))).toMatchObject({ language: 'de', theme: 'dark' })
})

it('rejects a request to save preferences when the input is not a flat JSON object or exceeds the size limit', () => {
  const { input } = shellMethods['preferences.save']
  for (const other of [{ theme: 'light' }, 'no JSON', '[1]', '{"a":{"b":1}}', `{"a":"${'x'.repeat(2001)}"}`, undefined])
    expect(input.safeParse(other).success).toBe(false)
})

it('returns no preferences when the preferences file is damaged', () => {
  writeFileSync(path, '{"theme":')
  expect(createPreferences(path, () => undefined).handlers['preferences.load'](undefined, page)).toBe(null)
})

it('notifies language listeners when a different UI language is saved, but not when the same language is saved again', () => {
  const preferences = createPreferences(path, () => undefined)
  const received: (string | undefined)[] = []
  preferences.onLanguage(() => received.push(preferences.language))
  for (const language of ['de', 'de', 'system', 'ja'])
    preferences.handlers['preferences.save'](JSON.stringify({ language }), page)
  expect(received).toEqual(['de', undefined, 'ja'])
  expect(createPreferences(path, () => undefined).language).toBe('ja')
})
