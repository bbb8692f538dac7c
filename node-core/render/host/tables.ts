/** A host's page lets a wide table widen the whole page, so only a narrow one stays as it is. Pure. */

export interface Cell {
  html: string
  text: string
}

/** In characters, of which a phone's line holds about this many. */
const LINE = 34
/** The space between two columns, in characters. */
const GAP = 3
/** A column of sentences is unreadable if it is narrower. */
const LEAST_WRAPPED = 12
/** A table of cells up to this length reads better with scrolling than as a list. */
const SHORT_CELL = 24

/** Chinese, Japanese and Korean characters and emoji are twice as wide. */
const widthOf = (text: string): number => text.length + (text.match(/[\u2e80-\ud7a3\uff00-\uff60]/g)?.length ?? 0)

function leastWidth({ text }: Cell): number {
  const longestWord = text.split(/\s+/).reduce((most, word) => Math.max(most, widthOf(word)), 0)
  return Math.max(longestWord, Math.min(widthOf(text), LEAST_WRAPPED))
}

/** The page gives cells no padding. */
const rowOf = (cells: readonly Cell[], name: 'td' | 'th'): string =>
  `<tr>${cells.map(({ html }) => `<${name}>&#160;${html}&#160;</${name}>`).join('')}</tr>`

/** Each row becomes its first cell, above a list of the others with their columns' names. */
function listOf(head: readonly Cell[], body: readonly (readonly Cell[])[]): string {
  const named = ({ html }: Cell, column: number): string => {
    const name = head[column]?.html
    return name ? `<i>${name}:</i> ${html}` : html
  }
  const rows = body.map((cells) => {
    const [first = '', ...others] = cells.map((cell, column) => cell.html && named(cell, column))
    const items = others.filter(Boolean).map((html) => `<li>${html}</li>`)
    return `<div><b>${first}</b><ul>${items.join('')}</ul></div>`
  })
  return rows.join('')
}

export function hostTable([head = [], ...body]: readonly (readonly Cell[])[]): string {
  const rows = [head, ...body]
  const columns = head.map((_, at) => rows.reduce((most, row) => Math.max(most, row[at] ? leastWidth(row[at]) : 0), 0))
  const hasPictures = rows.some((row) => row.some(({ html }) => html.includes('<img ')))
  const table = `<table><thead>${rowOf(head, 'th')}</thead><tbody>${body.map((row) => rowOf(row, 'td')).join('')}</tbody></table>`
  if (!hasPictures && columns.reduce((sum, width) => sum + width + GAP, 0) <= LINE + GAP) return table
  const isShort = body.every((row) => row.every(({ text }) => widthOf(text) <= SHORT_CELL))
  return isShort ? `<pre>${table.replaceAll('<wbr>', '')}</pre>` : listOf(head, body)
}
