/** KaTeX and its fonts, in a chunk loaded on first use. */
import katex from 'katex'
import 'katex/contrib/mhchem'
import 'katex/dist/katex.min.css'
import { LONGEST_FORMULA, texOptions } from '../../../../node-core/view/markdown/tex.ts'

/**
 * Renders `source` into `place`, or leaves it empty and returns false. Builds DOM nodes without parsing HTML.
 */
export function typeset(place: HTMLElement, source: string, display: boolean): boolean {
  place.textContent = ''
  if (source.length > LONGEST_FORMULA) return false
  try {
    katex.render(source, place, { ...texOptions, displayMode: display, output: 'htmlAndMathml' })
    return true
  } catch {
    place.textContent = ''
    return false
  }
}
