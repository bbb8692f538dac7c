/** Builds import report findings: a location, a reason code and an English message. */
import type { ImportFinding, ImportReport } from '../../contract/api/library/imports.ts'
import { type ImportFault, wordsOf } from '../../contract/library/import-reasons.ts'

/** Maximum length of a location, in characters. */
const MAX_REF_LENGTH = 300

export const findingOf = ({ ref, reason }: ImportFault): ImportFinding => ({
  ref: ref.length <= MAX_REF_LENGTH ? ref : `${ref.slice(0, MAX_REF_LENGTH)}…`,
  reason: wordsOf(reason),
  code: reason.code,
  ...(Object.keys(reason.params).length > 0 ? { params: { ...reason.params } } : {}),
})

/** A stored report. Older versions used string warnings and had no `complete` field. */
export type StoredImportReport = Omit<ImportReport, 'warnings' | 'complete'> & {
  warnings: readonly (string | ImportFinding)[]
  complete?: boolean
}

export const upgradeStoredReport = (kept: StoredImportReport): ImportReport => ({
  ...kept,
  warnings: kept.warnings.map((warning) => (typeof warning === 'string' ? { ref: '', reason: warning } : warning)),
  complete: kept.complete ?? kept.state === 'done',
})
