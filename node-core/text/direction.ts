/** The direction in which a text runs. */

const rightToLeft = /[\p{Script=Arabic}\p{Script=Hebrew}\p{Script=Syriac}\p{Script=Thaana}\p{Script=Nko}\p{Script=Adlam}]/u
/** Only this much of a text is read. */
const SAMPLE = 2000

/**
 * Browsers go by the first letter. A sentence in Arabic or Hebrew often begins with a Latin name, so it also runs from right to left
 * if most of its words do. Undefined without letters.
 */
export function textDirection(text: string): 'ltr' | 'rtl' | undefined {
  const sample = text.slice(0, SAMPLE)
  if (!rightToLeft.test(sample)) return /\p{L}/u.test(text) ? 'ltr' : undefined
  const words = sample.split(/\s+/).flatMap((word) => /\p{L}/u.exec(word)?.[0] ?? [])
  const count = words.filter((letter) => rightToLeft.test(letter)).length
  return rightToLeft.test(words[0] ?? '') || 2 * count > words.length ? 'rtl' : words.length > 0 ? 'ltr' : undefined
}

/** The value of `dir` for an element that holds only this text. */
export const dirOf = (text: string): 'rtl' | 'auto' => (textDirection(text) === 'rtl' ? 'rtl' : 'auto')
