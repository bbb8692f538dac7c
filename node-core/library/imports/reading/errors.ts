/** Builds import errors with an English message, plus a reason code and location for translation. */
import { type ErrorCode, VivimError } from '../../../contract/errors.ts'
import { type ImportReason, wordsOf } from '../../../contract/library/import-reasons.ts'

/** Prepares a name for display by replacing control characters and truncating it. */
export const displayPath = (name: string): string => {
  const plain = name.replace(/\p{Cc}/gu, '\ufffd')
  return plain.length > 200 ? `${plain.slice(0, 200)}…` : plain
}

/** An error location: a file, a file in a container, or a one-based entry in a file. */
export type ErrorLocation = string | { archive: string; name: string } | { path: string; entry: number }

export function importError(code: ErrorCode, place: ErrorLocation, reason: ImportReason, cause?: unknown): VivimError {
  return new VivimError(code, detailOf(place, wordsOf(reason)), { cause, fault: { ref: refOf(place), reason } })
}

function detailOf(place: ErrorLocation, words: string): string {
  if (typeof place === 'string') return `“${displayPath(place)}”: ${words}.`
  if ('entry' in place) return `“${displayPath(place.path)}”: ${words}, in entry #${place.entry}.`
  return `“${displayPath(place.archive)}” holds “${displayPath(place.name)}”: ${words}.`
}

function refOf(place: ErrorLocation): string {
  if (typeof place === 'string') return displayPath(place)
  if ('entry' in place) return `${displayPath(place.path)} #${place.entry}`
  return `${displayPath(place.archive)}!/${displayPath(place.name)}`
}
