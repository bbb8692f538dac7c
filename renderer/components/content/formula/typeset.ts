/** KaTeX and its fonts, in a chunk loaded on first use. */
import katex from 'katex'
import 'katex/dist/katex.min.css'

/** Maximum formula length in UTF-16 code units. */
const longest = 10_000

/**
 * Renders `source` into `place`, or leaves it empty and returns false. Builds DOM nodes without parsing HTML. Commands such
 * as `\href`, `\includegraphics` and `\htmlStyle` are disabled.
 */
export function typeset(place: HTMLElement, source: string, display: boolean): boolean {
  place.textContent = ''
  if (source.length > longest) return false
  try {
    // KaTeX would render errors with an inline style, which the CSP blocks.
    katex.render(source, place, {
      displayMode: display,
      throwOnError: true,
      strict: 'ignore',
      trust: false,
      maxSize: 20,
      maxExpand: 500,
      output: 'htmlAndMathml',
    })
    return true
  } catch {
    place.textContent = ''
    return false
  }
}
