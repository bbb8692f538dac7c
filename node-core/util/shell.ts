/** Quotes a word for a POSIX shell, or for Windows, where a path cannot hold a quote. */
export function shellWord(word: string, platform: NodeJS.Platform): string {
  if (/^[\w./=-]+$/.test(word)) return word
  return platform === 'win32' ? `"${word}"` : `'${word.replaceAll("'", `'\\''`)}'`
}
