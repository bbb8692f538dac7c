/** Error for a conversation that cannot be stored. The import skips it and reports the reason. */
import { VivimError } from '../../../contract/errors.ts'
import { type ImportReason, wordsOf } from '../../../contract/library/import-reasons.ts'

export function rejectionError(code: 'import-damaged' | 'import-too-large', reason: ImportReason, cause?: unknown): VivimError {
  const words = wordsOf(reason)
  return new VivimError(code, `${words.charAt(0).toUpperCase()}${words.slice(1)}.`, { cause, fault: { ref: '', reason } })
}
