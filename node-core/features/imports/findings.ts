/** Builds import report findings: a location, a reason code and an English message. */
import type { ImportFinding, ImportReport } from '../../contract/api/imports.ts'
import { type ImportFault, wordsOf } from '../../contract/import-reasons.ts'

/** Maximum length of a location, in characters. */
const PLACE = 300

export const findingOf = ({ ref, reason }: ImportFault): ImportFinding => ({
  ref: ref.length <= PLACE ? ref : `${ref.slice(0, PLACE)}…`,
  reason: wordsOf(reason),
  code: reason.code,
  ...(Object.keys(reason.params).length > 0 ? { params: { ...reason.params } } : {}),
})

/** A stored report. Older versions used string warnings and had no `complete` field. */
export type KeptReport = Omit<ImportReport, 'warnings' | 'complete'> & {
  warnings: readonly (string | ImportFinding)[]
  complete?: boolean
}

export const presentReport = (kept: KeptReport): ImportReport => ({
  ...kept,
  warnings: kept.warnings.map((warning) => (typeof warning === 'string' ? { ref: '', reason: warning } : warning)),
  complete: kept.complete ?? kept.state === 'done',
})
