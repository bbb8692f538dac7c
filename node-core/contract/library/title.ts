/** Derives a title from text that has none. */

const MAX_LENGTH = 80

/** The first non-blank line without heading marks, shortened at a word boundary. */
export function titleFromText(text: string): string | undefined {
  const line = /^(?!```).*\S.*$/m
    .exec(text.trimStart().slice(0, 2000))?.[0]
    .replace(/^#+\s+/, '')
    .trim()
  if (!line || line.length <= MAX_LENGTH) return line?.toWellFormed() || undefined
  const cut = line.slice(0, MAX_LENGTH)
  const space = cut.lastIndexOf(' ')
  return `${(space > MAX_LENGTH / 2 ? cut.slice(0, space) : cut).replace(/[\uD800-\uDBFF]$/, '')}…`.toWellFormed()
}
