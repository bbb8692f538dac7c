/** Pseudo-locale: brackets, accents and lengthens messages by a third to expose untranslated or overflowing text. */

const accented: Readonly<Record<string, string>> = Object.fromEntries(
  [...'aeiouyAEIOUYcnsz'].map((plain, at) => [plain, [...'áéíóúýÁÉÍÓÚÝçñšž'][at] ?? plain]),
)

/** Preserves ICU arguments, plural rules and tags. */
export function pseudo(message: string): string {
  let depth = 0
  let tag = false
  let text = ''
  let shown = 0
  for (const character of message) {
    if (character === '{') depth++
    if (character === '<') tag = true
    // Literal text is at even brace depth.
    const plain = depth % 2 === 0 && !tag
    if (plain) shown++
    text += plain ? (accented[character] ?? character) : character
    if (character === '}') depth--
    if (character === '>') tag = false
  }
  return `⟦${text}${'·'.repeat(Math.ceil(shown / 3))}⟧`
}
