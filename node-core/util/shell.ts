/** Quotes a word for PowerShell on Windows, and elsewhere for sh, bash, zsh and fish. */
export function shellWord(word: string, platform: NodeJS.Platform): string {
  if (platform === 'win32') return /^(?:--)?[a-z][\w-]*$/i.test(word) ? word : `"${word.replace(/[$`"“”„]/g, '`$&')}"`
  // Inside quotes, fish reads a backslash as an escape.
  return /^[\w./-][\w./=-]*$/.test(word) ? word : `'${word.replace(/['\\]/g, `'\\$&'`)}'`
}

/** Runs each command only if the one before it succeeded. Windows PowerShell 5.1 has no `&&`. */
export const inSequence = (commands: readonly string[], platform: NodeJS.Platform): string =>
  commands.reduceRight((rest, command) => (platform === 'win32' ? `${command}; if ($?) { ${rest} }` : `${command} && ${rest}`))

/** Without `-LiteralPath`, PowerShell reads brackets as a pattern. */
export const changeFolder = (folder: string, platform: NodeJS.Platform): string =>
  `cd ${platform === 'win32' ? '-LiteralPath ' : ''}${shellWord(folder, platform)}`
