/** Facts about a share as one HTML file, which the node, the CLI and the UI have in common. */
export const fileLanguages = ['en', 'de', 'es', 'ar', 'ja'] as const
export const MIN_FILE_PASSPHRASE = 8
export const MAX_FILE_BYTES = 128 * 1024 * 1024

/** Whether a file is encrypted, judging by its start. Undefined if it is not a shared file. */
export const shareFileKind = (head: string): string | undefined =>
  /^\s*<!doctype html>\s*<html data-vivim-share="(plain|encrypted)"/i.exec(head)?.[1]

/** Six words from a list of 2,048: 66 bits. */
export async function suggestPassphrase(): Promise<string> {
  const { generateMnemonic } = await import('@scure/bip39')
  const { wordlist } = await import('@scure/bip39/wordlists/english.js')
  return generateMnemonic(wordlist).split(' ').slice(0, 6).join('-')
}
