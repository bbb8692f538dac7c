import { knownReason } from '../../../node-core/contract/library/import-reasons.ts'
import { useText } from '../../app/language/language.tsx'
import type { ImportFinding } from '../../queries/library/imports.ts'

export interface LocalizedReason {
  readonly words: string
  /** Set if the text is not in the UI language. */
  readonly lang: 'en' | undefined
}

/** Localizes a finding. Older reports contain only English text. */
export function useReason(): (finding: ImportFinding) => LocalizedReason {
  const text = useText()
  return (finding) => {
    const reason = knownReason(finding)
    if (!reason) return { words: finding.reason, lang: 'en' }
    const values = Object.entries(reason.params).map(([name, value]) => [
      name,
      typeof value === 'string' ? bidiIsolate(value) : value,
    ])
    return { words: text(`imports.reason.${reason.code}`, Object.fromEntries(values)), lang: undefined }
  }
}

/** Wraps text in bidi isolates. */
const bidiIsolate = (word: string): string => `\u2068${word}\u2069`
