/** Reads the recovery phrase from a prompt or a file, never from process arguments. */
import { readFile } from 'node:fs/promises'
import { VivimError } from '../../contract/errors.ts'
import type { Options } from './options.ts'
import type { Terminal } from './terminal.ts'
import { validators } from './values/validators.ts'

const PHRASE_WORDS = 24

export const phraseOption = {
  'phrase-file': {
    type: 'string',
    value: 'FILE',
    takes: validators.file,
    summary: 'reads the recovery phrase from FILE, such as your recovery sheet',
  },
} as const satisfies Options

/** Returns the phrase with case and whitespace normalized. Error: `bad-request` without a terminal or a readable file. */
export async function readRecoveryPhrase(terminal: Terminal, file: string | undefined, signal: AbortSignal): Promise<string> {
  const { phraseOnSheet, WORDS_PER_ROW } = await import('../../contract/recovery-sheet.ts')
  if (file !== undefined) {
    try {
      return tidy(phraseOnSheet(await readFile(file, 'utf8')))
    } catch (cause) {
      throw new VivimError('bad-request', `The phrase file ${file} cannot be read.`, { cause })
    }
  }
  if (!terminal.interactive)
    throw new VivimError('bad-request', 'Cannot prompt for the recovery phrase without a terminal; use --phrase-file FILE.')
  // The sheet has numbered rows, which people paste or type one by one. Any other line ends the phrase.
  const words: string[] = []
  for (;;) {
    const question = words.length > 0 ? `From word ${words.length + 1} (hidden): ` : 'Recovery phrase (hidden): '
    const row = tidy((await terminal.askHidden(question, signal)).replaceAll(/\d+\./g, ' ')).split(' ')
    words.push(...row)
    if (row.length !== WORDS_PER_ROW || words.length >= PHRASE_WORDS) return words.join(' ').trim()
  }
}

const tidy = (text: string): string => text.trim().toLowerCase().split(/\s+/).join(' ')
