/** The one-line texts of an outline's entries. */

/** Maximum entry length, in UTF-16 code units. */
const MAX_ENTRY_LENGTH = 120
/** Characters scanned to build an entry. */
const SCAN_LENGTH = 1000

/** Parses an ATX or setext heading. */
export function headingOf(unit: string): { level: number; text: string } {
  const lines = unit.trim().split(/\r\n|\r|\n/)
  const hashes = /^#{1,6}(?=\s|$)/.exec(lines[0] ?? '')?.[0]
  if (hashes) return { level: hashes.length, text: plainLine((lines[0] ?? '').slice(hashes.length).replace(/\s#+\s*$/, '')) }
  return { level: lines.at(-1)?.trim().startsWith('=') ? 1 : 2, text: plainLine(lines.slice(0, -1).join(' ')) }
}

/** Strips inline Markdown. */
const plainLine = (text: string): string =>
  oneLine(
    text
      .slice(0, SCAN_LENGTH)
      .replace(/!?\[([^\][]*)\]\([^()]*\)/g, '$1')
      .replace(/(\*\*|~~|`|\*)(?=\S)([^*~`]+)\1/g, '$2')
      .replace(/(?<!\w)(__|_)(?=\S)([^_]+)\1(?!\w)/g, '$2')
      .replace(/\\(?=[!-/:-@[-`{-~])/g, ''),
  )

export function oneLine(text: string): string {
  const line = text
    .slice(0, SCAN_LENGTH)
    .replace(/[\s\ufffc]+/g, ' ')
    .trim()
  return line.length <= MAX_ENTRY_LENGTH ? line : `${line.slice(0, MAX_ENTRY_LENGTH - 1).replace(/[\ud800-\udbff]$/, '')}…`
}
