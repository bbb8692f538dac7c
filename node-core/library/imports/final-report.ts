/** Builds an import's final report and the form that its event holds. */
import type { ImportReport } from '../../contract/api/library/imports.ts'
import { type ImportId, toBase32 } from '../../contract/ids.ts'
import { importReason } from '../../contract/library/import-reasons.ts'
import type { IntakeCounts } from '../../ports/intake.ts'
import { findingOf } from './findings.ts'
import type { ImportRecord } from './records.ts'
import type { RunReport } from './run.ts'

const emptyRunReport: RunReport = {
  conversations: { imported: 0, updated: 0, unchanged: 0, unreadable: [], unreadableTotal: 0 },
  messages: { total: 0, added: 0, alreadyHad: 0, branches: 0, hidden: 0, unknownTypes: 0 },
  attachments: { stored: 0, missing: 0 },
  documents: 0,
  warnings: [],
  bytes: 0,
}

/**
 * Adds the final state and report to a record. If the run stopped early, `found` is null and `stored` has the partial
 * counts.
 */
export function finishRecord(
  record: ImportRecord,
  end: {
    state: ImportRecord['state']
    finished: number
    seconds: number
    found: RunReport | null
    stored: IntakeCounts | null
    error: ImportRecord['error']
  },
): ImportRecord & { report: ImportReport } {
  const { id, name, format, started } = record
  const { state, finished, stored, error } = end
  const found = end.found ?? (stored && partialReport(record, stored))
  const report = {
    id: toBase32(id) as ImportId,
    name,
    state,
    format,
    started,
    finished,
    ...(found ?? emptyRunReport),
    seconds: Math.round(end.seconds * 1000) / 1000,
    complete: end.found !== null,
    ...(error ? { error } : {}),
  }
  return {
    ...record,
    state,
    finished,
    conversations: found ? found.conversations.imported + found.conversations.updated : record.conversations,
    messages: found?.messages.total ?? record.messages,
    report: report as ImportReport,
    error,
  }
}

/** Builds the partial report of a stopped run. */
function partialReport(record: ImportRecord, { conversations, added, documents }: IntakeCounts): RunReport {
  return {
    ...emptyRunReport,
    conversations: { ...emptyRunReport.conversations, ...conversations },
    messages: { ...emptyRunReport.messages, total: Math.max(record.messages, added), added, alreadyHad: 0 },
    documents,
    warnings: [findingOf({ ref: '', reason: importReason('stopped') })],
  }
}

/**
 * The record of all of a token's uploads, from that of the latest. It keeps only what the store counted. In particular, the account
 * holder that an upload names must not become one of the user's own names.
 */
export function recordOfUploads({ name, started, finished, format, report }: ImportRecord, id: Uint8Array): ImportRecord {
  const { imported, updated, unchanged } = (report ?? emptyRunReport).conversations
  const { added } = (report ?? emptyRunReport).messages
  const found: RunReport = {
    ...emptyRunReport,
    conversations: { ...emptyRunReport.conversations, imported, updated, unchanged },
    messages: { ...emptyRunReport.messages, total: added, added },
    documents: report?.documents ?? 0,
  }
  const empty = { finished, conversations: 0, messages: 0, staged: '', paths: [], report: null, error: null }
  const end = { state: 'done', finished: finished ?? started, seconds: 0, found, stored: null, error: null } as const
  return finishRecord({ ...empty, id, state: 'done', name, started, format }, end)
}

/** The report's counts. Its event cannot be erased, so it holds no names. */
export function reportForEvent({ holder: _, error: __, ...report }: ImportReport): Record<string, unknown> {
  return { ...report, name: '', warnings: [], conversations: { ...report.conversations, unreadable: [] } }
}
