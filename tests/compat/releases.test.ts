/** Data and programs from every release keep working. Each folder here was written by the release it is named after. */

import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import Database from 'better-sqlite3'
import { describe, expect, it } from 'vitest'
import { migrations } from '../../node-core/app/migrations.ts'
import { api } from '../../node-core/contract/api/index.ts'
import { sources as allSources } from '../../node-core/contract/content.ts'
import { openApi } from '../../node-core/contract/http/openapi.ts'
import { releasedReplayMigration, replayMigration } from '../../node-core/library/conversations/projection/upgrade.ts'
import { testFolder } from '../kit/cleanup.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { releases } from '../kit/nodes/released-node.ts'
import { breakingChanges } from './breaking-changes.ts'
import { snapshot } from './snapshot.ts'

describe.each(readdirSync(import.meta.dirname).filter((name) => /^\d/.test(name)))('compatibility with release %s', (release) => {
  const fixture = (name: string) => join(import.meta.dirname, release, name)
  const sources: Record<string, (machine: Machine) => unknown> = {
    store: (machine) => execFileSync('tar', ['-xzf', fixture('store.tar.gz'), '-C', machine.data]),
    backup: (machine) => machine.done(['restore', fixture('backup.vivim'), '--phrase-file', fixture('phrase.txt')]),
    export: (machine) => machine.done(['import', fixture('export.zip')]),
  }

  it.each(Object.entries(sources))(
    'loads all content from that release’s saved data of the kind “%s”, and can then search and write',
    async (name, load) => {
      await using machine = await newMachine({ bare: name === 'backup' })
      await load(machine)
      await machine.serve()
      expect(await snapshot(machine)).toEqual(JSON.parse(readFileSync(fixture('content.json'), 'utf8')))
      await expect.poll(async () => (await machine.vivim(['search', 'sourdough'])).stdout).toContain('Flat bread')
      await machine.done(['capture', 'Written after the upgrade'])
      await machine.done(['doctor', '--verify'])
    },
  )

  const released = gunzipSync(readFileSync(fixture('openapi.json.gz'))).toString()
  it('is followed by a migration that replays the log, if a source has been added since', () => {
    const folder = testFolder()
    execFileSync('tar', ['-xzf', fixture('store.tar.gz'), '-C', folder])
    const database = new Database(join(folder, 'store.db'))
    const schema = Number(database.pragma('user_version', { simple: true }))
    database.close()
    const replays = migrations.some(
      ({ version, sql }) => version > schema && sql.includes(version > 22 ? replayMigration : releasedReplayMigration),
    )
    expect(schema).toBeGreaterThan(0)
    expect(replays ? [] : allSources.filter((source) => !released.includes(`"${source}"`))).toEqual([])
  })
})

describe('the OpenAPI document of the current release', () => {
  const version = Object.keys(releases).at(-1) ?? ''
  const released = gunzipSync(readFileSync(join(import.meta.dirname, version, 'openapi.json.gz'))).toString()
  /** The changelog has the upgrade step. A brief with notes is longer, and a correction of a heading names no unit. */
  const announced = [
    '/paths//api/v1/agents/briefs/post/responses/200/content/application/json/schema/properties/text/maxLength',
    '/components/schemas/ShareUpdatePreview/properties/corrections/items/required/0',
  ]
  it('has only the announced breaking changes in today’s document', () => {
    const before = JSON.parse(released)
    expect(breakingChanges(before, JSON.parse(JSON.stringify(openApi(api, before.info.version))))).toEqual(announced)
  })
  it.each([
    ['a moved route', '"/api/v1/snippets"', '"/api/v1/clips"'],
    ['a renamed field', '"lastSynced"', '"synced"'],
    ['a removed enum value', '"chatgpt",', ''],
    ['a new required input', '"required":["text"]', '"required":["text","title"]'],
  ])('detects the edit “%s” as a breaking change', (_, from, to) => {
    expect(breakingChanges(JSON.parse(released), JSON.parse(released.replaceAll(from, to)))).not.toEqual([])
  })
})

it('lets an input take more items than before, but not fewer, and no output have more', () => {
  const changes = (part: string, maxItems: number) => breakingChanges({ maxItems: 2 }, { maxItems }, `/${part}/schema`).length
  expect([changes('requestBody', 3), changes('requestBody', 1), changes('responses', 3)]).toEqual([0, 1, 1])
})

it('lets a parameter be longer than before, but not shorter', () => {
  const changes = (maxLength: number) => breakingChanges({ maxLength: 2 }, { maxLength }, '/parameters/schema').length
  expect([changes(3), changes(1)]).toEqual([0, 1])
})
