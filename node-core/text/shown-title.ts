/** A title without the marks of inline code, and without U+FFFC, which fonts draw as a box. A cut title may lack a closing mark. */
export const shownTitle = (title: string): string =>
  title
    .replace(/`+([^`]+)(?:`+|(?<=…)$)/g, '$1')
    .replaceAll('\ufffc', '')
    .trim() || title

/** The same for a title with marked ranges, which move with their words. */
export function shownMarkedTitle({ text, marks }: { text: string; marks: readonly (readonly [number, number])[] }): {
  text: string
  marks: [number, number][]
} {
  const shown = shownTitle(text)
  // The shown title only lacks characters.
  function moved(offset: number): number {
    let kept = 0
    for (let at = 0; at < offset; at++) if (text[at] === shown[kept]) kept++
    return kept
  }
  return { text: shown, marks: marks.map(([from, to]) => [moved(from), moved(to)]) }
}
