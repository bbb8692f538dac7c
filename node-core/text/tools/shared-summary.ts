/**
 * A post's summary is its first units, which these names mark. As ordinary units they are previewed, redacted, signed and
 * indexed like the rest, and earlier releases show them as text.
 */
export const summaryNames = {
  outcome: 'summary-outcome',
  file: 'summary-files',
  commit: 'summary-commits',
  fix: 'summary-fix',
} as const

export const isSummaryUnit = ({ name }: { readonly name?: string | undefined }): boolean =>
  Object.values<string | undefined>(summaryNames).includes(name)

/** The share of a query's words that an error must have. */
const MATCHING = 0.7
/** Line numbers and durations differ from run to run. */
const wordsIn = (text: string): Set<string> => new Set(text.toLowerCase().match(/\p{L}[\p{L}\p{N}_]*/gu))

/** The last of the fixes whose error is most like `query`. A query for a pasted error may also be the longer of the two. */
export function bestFix<T>(fixes: readonly T[], query: string, errorOf: (fix: T) => string): T | undefined {
  const asked = wordsIn(query)
  let [best, most]: [T | undefined, number] = [undefined, MATCHING]
  for (const fix of fixes) {
    const error = wordsIn(errorOf(fix))
    const shared = [...asked].filter((word) => error.has(word)).length
    const share = shared / Math.min(asked.size, Math.max(error.size, 4))
    if (share >= most) [best, most] = [fix, share]
  }
  return best
}

/** A fix as one text. */
export const fixText = (fix: { explanation: string; files: readonly string[]; change: string }): string =>
  [fix.explanation, fix.files.join(', '), fix.change].filter(Boolean).join('\n')
