/**
 * Many titles are the start of a prompt, cut at some length. The cut can split a phone number, an address or a phrase to hide,
 * and no rule finds the first half. So such a title ends where the redacted prompt stops showing its words.
 */

export interface Checked {
  readonly text: string
  readonly redacted: string
}

/** Titles come from the start of an early message. */
const SEARCHED = { texts: 200, characters: 4000 }

const stemOf = (title: string): string => title.replace(/\s*(?:…|\.{3})$/, '')
/** A title has neither the emphasis nor the spacing of its prompt. */
const plain = (text: string): string => text.slice(0, SEARCHED.characters).replace(/[\s*]+/g, '')

/** The title without the words at its end that are hidden in the text which it quotes. Undefined if it has none. */
export function withoutHiddenEnd(title: Checked, texts: readonly Checked[]): Checked | undefined {
  const [text, redacted] = [stemOf(title.text), stemOf(title.redacted)]
  const quoted = texts.slice(0, SEARCHED.texts).find((one) => plain(one.text).includes(plain(text)))
  if (!quoted || quoted.text === quoted.redacted) return undefined
  const shown = plain(quoted.redacted)
  // Only the end that the rules left unchanged can hold half a detail.
  let unchanged = 0
  while (unchanged < text.length && text.at(-1 - unchanged) === redacted.at(-1 - unchanged)) unchanged++
  const end = text.slice(text.length - unchanged)
  let kept = end
  while (!shown.includes(plain(kept))) kept = kept.replace(/(?:[\d\p{sc=Latin}]+|.)$/su, '')
  if (kept === end) return undefined
  const shorten = (whole: string): string =>
    `${whole.slice(0, whole.length - end.length + kept.length).trimEnd()}…`.replace(/^…$/, '')
  return { text: shorten(text), redacted: shorten(redacted) }
}
