import { expect, it } from 'vitest'
import type { ImportReport } from '../../contract/api/library/imports.ts'
import type { ImportId } from '../../contract/ids.ts'
import { importReason } from '../../contract/library/import-reasons.ts'
import { findingOf, upgradeStoredReport } from './findings.ts'

const report: Omit<ImportReport, 'warnings' | 'complete'> = {
  id: 'a'.repeat(26) as ImportId,
  name: 'export.zip',
  state: 'done',
  format: 'chatgpt',
  started: 1,
  finished: 2,
  conversations: {
    imported: 1,
    updated: 0,
    unchanged: 0,
    unreadable: [{ ref: 'a #2', reason: 'it is odd' }],
    unreadableTotal: 1,
  },
  messages: { total: 1, added: 1, alreadyHad: 0, branches: 0, hidden: 0, unknownTypes: 0 },
  attachments: { stored: 0, missing: 0 },
  documents: 0,
  bytes: 10,
  seconds: 1,
}

it('converts an import problem to a report entry with its location, error code and readable message', () => {
  expect(findingOf({ ref: 'a.json #1', reason: importReason('entry-large', { size: 9, limit: 5 }) })).toEqual({
    ref: 'a.json #1',
    reason: 'it has 9 bytes; the limit is 5',
    code: 'entry-large',
    params: { size: 9, limit: 5 },
  })
  expect(findingOf({ ref: '', reason: importReason('stopped') })).not.toHaveProperty('params')
  expect(findingOf({ ref: 'x'.repeat(1000), reason: importReason('empty') }).ref).toHaveLength(301)
})

it('converts plain-string warnings in an old-format import report to objects with the same text', () => {
  expect(upgradeStoredReport({ ...report, warnings: ['a.json: something was put right'] })).toEqual({
    ...report,
    warnings: [{ ref: '', reason: 'a.json: something was put right' }],
    complete: true,
  })
})

it('sets “complete” to false when upgrading an old-format report of a cancelled or interrupted import', () => {
  for (const state of ['cancelled', 'interrupted'] as const)
    expect(upgradeStoredReport({ ...report, state, warnings: [] }).complete).toBe(false)
  expect(upgradeStoredReport({ ...report, state: 'undone', warnings: [], complete: true }).complete).toBe(true)
})
