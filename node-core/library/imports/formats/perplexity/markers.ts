/** The account export keeps an answer's `[1][2]`, but not the sources that they point to. */
import { outsideCode } from '../../../../text/markdown-fences.ts'
import { spansIn } from '../../../../text/markdown-spans.ts'

/** Not a link's text or label, and not an index such as `a[1]` or `row[0][1]`. */
const markers = /(?<![\]\\[]|(?<![\p{L}\d'’])[a-zA-Z])(?: ?\[(?:[a-z_]{3,20}:)?[1-9]\d{0,2}\])+(?![([])/gu
const listsSources = /^\W{0,4}\[1\]:?\s[^\n]{0,300}https?:\/\//m

export function withoutDeadMarkers(answer: string): string {
  if (!answer.includes(']') || listsSources.test(answer)) return answer
  return outsideCode(answer, (prose) => {
    let [kept, from] = ['', 0]
    for (const { start, end } of spansIn(prose)) {
      kept += prose.slice(from, start).replace(markers, '') + prose.slice(start, end)
      from = end
    }
    return kept + prose.slice(from).replace(markers, '')
  })
}
