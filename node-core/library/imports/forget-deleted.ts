/** Removes deleted conversations' names from the list of imports. A file with one chat is often named after that chat. */
import { isDeepStrictEqual } from 'node:util'
import { deletedName } from '../../contract/api/library/imports.ts'
import type { Reader } from '../../ports/storage.ts'
import type { ImportJobsDeps } from './job.ts'
import { type ImportOwner, type ImportRecord, importsIn, putQuery } from './records.ts'

const selectLeft = 'SELECT import, count(*) AS items FROM import_item WHERE account = ? GROUP BY import'

/** Drops every file name and warning that could name a deleted conversation, because the record does not say which do. */
function withoutNames(record: ImportRecord, left: number, leftOut = 0): ImportRecord {
  const { report, paths } = record
  if (!report) return record
  const { imported, updated, unchanged, unreadable } = report.conversations
  if (left >= imported + updated + unchanged + report.documents + leftOut) return record
  const isOneExport = left > 0 && paths.length <= 1
  const name = isOneExport ? record.name : left > 0 ? `${paths.length} files` : deletedName
  const warnings = report.warnings
    .filter(({ params = {} }) => Object.values(params).every((value) => typeof value === 'number'))
    .map((warning) => ({ ...warning, ref: '' }))
  const conversations = { ...report.conversations, unreadable: left > 0 ? unreadable : [] }
  return { ...record, name, paths: isOneExport ? paths : [], report: { ...report, name, warnings, conversations } }
}

/** The record as the sweep will leave it. It also lacks the names of skipped conversations, which only the owner may see. */
export async function withoutDeletedNames(reader: Reader, account: number, record: ImportRecord): Promise<ImportRecord> {
  const sql = 'SELECT count(*) AS items FROM import_item WHERE account = ? AND import = ?'
  const left = await reader.get<{ items: number }>(sql, [account, record.id])
  return withoutNames(record, left?.items ?? 0, record.report?.conversations.deleted)
}

export async function forgetDeleted(
  { reader, keysOf, write, privateImports }: Pick<ImportJobsDeps, 'reader' | 'keysOf' | 'write' | 'privateImports'>,
  account: ImportOwner,
): Promise<void> {
  const keys = keysOf(account.id)
  const records = await importsIn(reader, account.id, keys, ['done', 'undone', 'erased'])
  const rows = await reader.all<{ import: Uint8Array; items: number }>(selectLeft, [account.id])
  const left = new Map(rows.map((row) => [row.import.toHex(), row.items]))
  for (const record of records) {
    const cleaned = withoutNames(record, left.get(record.id.toHex()) ?? 0)
    if (isDeepStrictEqual(cleaned, record)) continue
    if (record.download) await privateImports.renameDownload(account, record.id, cleaned.name)
    await write([putQuery(account.id, keys, cleaned)])
  }
}
