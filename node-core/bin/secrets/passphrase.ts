/** Reads the key file's passphrase from a file, a systemd credential or a prompt, never from argv or the environment. */
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { readIfThere } from '../../adapters/optional-file.ts'
import { VivimError } from '../../contract/errors.ts'
import { passphraseBytes } from '../../crypto/passphrase.ts'
import type { Terminal } from '../cli/terminal.ts'

/** Minimum length of a new passphrase, in characters. */
export const minPassphraseLength = 8
const longestFile = 1024

/** Reads the passphrase from `--passphrase-file`, otherwise from a systemd credential. */
export async function givenPassphrase(
  { passphraseFile, credentialsDirectory }: { passphraseFile: string | undefined; credentialsDirectory: string | undefined },
  say: (line: string) => void,
): Promise<Uint8Array | undefined> {
  if (passphraseFile !== undefined) {
    const text = await read(passphraseFile)
    if (text === undefined) throw new VivimError('bad-request', `There is no passphrase file at ${passphraseFile}.`)
    await warnIfReadableByOthers(passphraseFile, say)
    return bytesOf(text, passphraseFile)
  }
  if (credentialsDirectory === undefined) return undefined
  const path = join(credentialsDirectory, 'vivim-passphrase')
  const text = await read(path)
  return text === undefined ? undefined : bytesOf(text, path)
}

async function read(path: string): Promise<string | undefined> {
  return await readIfThere(path).catch((cause: unknown) => {
    throw new VivimError('bad-request', `The passphrase file ${path} cannot be read.`, { cause })
  })
}

function bytesOf(text: string, path: string): Uint8Array {
  const bytes = passphraseBytes(text)
  if (bytes.length === 0) throw new VivimError('bad-request', `The passphrase file ${path} is empty.`)
  if (bytes.length > longestFile) throw new VivimError('bad-request', `The passphrase file ${path} is too long.`)
  return bytes
}

async function warnIfReadableByOthers(path: string, say: (line: string) => void): Promise<void> {
  // File modes are meaningless on Windows, and a pipe's content is gone once read.
  const facts = process.platform === 'win32' ? undefined : await stat(path).catch(() => undefined)
  if (facts?.isFile() && facts.mode & 0o077) say(`Other users of this machine can read ${path}; “chmod 600” keeps them out.`)
}

/** Prompts for the existing passphrase. */
export const askPassphrase = async (terminal: Terminal, question = 'Passphrase: ', signal?: AbortSignal): Promise<Uint8Array> =>
  passphraseBytes(await terminal.askHidden(question, signal))

/** Prompts twice for a new passphrase. Returns undefined for empty input if `mayBeEmpty` is set. */
export async function askNewPassphrase(
  terminal: Terminal,
  mayBeEmpty: boolean,
  signal?: AbortSignal,
): Promise<string | undefined> {
  for (;;) {
    const text = await terminal.askHidden('New passphrase: ', signal)
    if (text === '' && mayBeEmpty) return undefined
    if ([...text].length < minPassphraseLength) terminal.say(`It needs at least ${minPassphraseLength} characters.`)
    else if ((await terminal.askHidden('Repeat passphrase: ', signal)) === text) return text
    else terminal.say('The passphrases do not match. Try again.')
  }
}
