/** Reads the recovery phrase from a prompt or a file, never from process arguments. */
import { readFile } from 'node:fs/promises'
import { VivimError } from '../../contract/errors.ts'
import type { Options } from './options.ts'
import type { Terminal } from './terminal.ts'
import { validators } from './values/validators.ts'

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
  if (file !== undefined) {
    const { phraseOnSheet } = await import('../../contract/recovery-sheet.ts')
    try {
      return tidy(phraseOnSheet(await readFile(file, 'utf8')))
    } catch (cause) {
      throw new VivimError('bad-request', `The phrase file ${file} cannot be read.`, { cause })
    }
  }
  if (!terminal.interactive)
    throw new VivimError('bad-request', 'Cannot prompt for the recovery phrase without a terminal; use --phrase-file FILE.')
  return tidy(await terminal.askHidden('Recovery phrase (hidden): ', signal))
}

const tidy = (text: string): string => text.trim().toLowerCase().split(/\s+/).join(' ')
