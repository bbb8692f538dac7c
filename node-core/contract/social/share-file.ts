/** Facts about a share as one HTML file, which the node, the CLI and the UI have in common. */
import { attempt } from '../attempt.ts'
import { findInvite } from './invite-text.ts'

export const fileLanguages = ['en', 'de', 'es', 'ar', 'ja'] as const
export const MIN_FILE_PASSPHRASE = 8
export const MAX_FILE_BYTES = 128 * 1024 * 1024

/** Whether a file is encrypted, judging by its start. Undefined if it is not a shared file. */
export const shareFileKind = (head: string): string | undefined =>
  /^\s*<!doctype html>\s*<html data-vivim-share="(plain|encrypted)"/i.exec(head)?.[1]

/**
 * The invite in the page's footer; a link in the conversation does not count. `from` is the author's name, if the invite leads to
 * the file's post. Nothing is verified here.
 */
export function inviteInFile(html: string): { link: string; from: string | undefined } | undefined {
  if (shareFileKind(html) !== 'plain') return undefined
  const footer = html.slice(html.lastIndexOf('<footer>'), html.lastIndexOf('</footer>'))
  const link = findInvite(footer)?.link
  const from = / data-from="([^"]*)"/.exec(footer)?.[1]
  return link ? { link, from: from && attempt(() => decodeURIComponent(from.replaceAll('&#x27;', "'"))) } : undefined
}

/** Six words from a list of 2,048: 66 bits. */
export async function suggestPassphrase(): Promise<string> {
  const { generateMnemonic } = await import('@scure/bip39')
  const { wordlist } = await import('@scure/bip39/wordlists/english.js')
  return generateMnemonic(wordlist).split(' ').slice(0, 6).join('-')
}
