/** The result of looking for credentials in texts. It can be stored, and applied without loading the rules. */

/** A hash of the rules' source, which a test checks. A result of other rules is not used. */
export const CREDENTIAL_RULES = '085c304db708'

/** A range of the text with the index `at`, and the `text` that replaces it. */
export interface Position {
  at: number
  start: number
  end: number
  text: string
}
/** A credential as a range of `within`, which adds the characters that touch it. */
export interface Secret {
  within: string
  start: number
  end: number
}
export interface FoundCredentials {
  /** Disjoint and in order. */
  positions: Position[]
  /** For checking what was made from the texts, such as a title or a summary. */
  secrets: Secret[]
  /** The credentials that are no guesses, and are removed wherever they recur. */
  certain: string[]
}

export function withoutPositions(texts: readonly string[], positions: readonly Position[]): string[] {
  const byText = Map.groupBy(positions, ({ at }) => at)
  return texts.map((text, at) => {
    let [result, copied] = ['', 0]
    for (const position of byText.get(at) ?? []) {
      result += text.slice(copied, Math.max(0, position.start)) + position.text
      copied = position.end
    }
    return result + text.slice(copied)
  })
}

/** Divides the positions in `groups.flat()` among the groups. */
export function positionsByGroup(groups: readonly (readonly string[])[], positions: readonly Position[]): Position[][] {
  const byText = Map.groupBy(positions, ({ at }) => at)
  let next = 0
  return groups.map((texts) => texts.flatMap((_, at) => byText.get(next++)?.map((position) => ({ ...position, at })) ?? []))
}

export const valuesOf = (secrets: readonly Secret[]): string[] => [
  ...new Set(secrets.map(({ within, start, end }) => within.slice(start, end))),
]

/** Whether `word` has a part of the credential, as a word at the edge of an excerpt may. */
export function overlaps({ within, start, end }: Secret, word: string): boolean {
  const at = within.indexOf(word, start - word.length + 1)
  return at >= 0 && at < end
}
