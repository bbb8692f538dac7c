/**
 * Selects and opens a node's keychain.
 * Invariant: a store keeps the backend that holds its keys. An unavailable backend is an error, with no fallback. Only
 * recovery from the phrase selects a new one.
 */

import { join } from 'node:path'
import { replaceFile } from '../../adapters/durable-file.ts'
import { hasFileKeychain, openFileKeychain } from '../../adapters/keychain-file/keychain.ts'
import { rename } from '../../adapters/rename.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import { type KdfCost, passphraseBytes, randomCost } from '../../crypto/passphrase.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { Terminal } from '../cli/terminal.ts'
import { allGenerated, generatedPath, makeGenerated, readGenerated } from './generated.ts'
import { type Backend, readMarker, writeMarker } from './marker.ts'
import { askNewPassphrase, askPassphrase, givenPassphrase, minPassphraseLength } from './passphrase.ts'

export interface KeychainDeps {
  /** The data directory. */
  readonly directory: string
  /** The user's configuration directory, which holds generated passphrases. */
  readonly configDirectory: string
  readonly passphraseFile: string | undefined
  /** systemd's `$CREDENTIALS_DIRECTORY`. */
  readonly credentialsDirectory: string | undefined
  /** Generate and store a passphrase if there is no OS keychain, passphrase or interactive terminal. */
  readonly generate: boolean
  readonly random: RandomBytes
  readonly terminal: Terminal
  /** A passphrase that the user already entered. Skips the prompt. */
  readonly typed?: Uint8Array | undefined
  /** Opens the OS keychain. Throws `keychain-unavailable` if there is none. */
  readonly openOs: () => Promise<Keychain>
  /** Called while another thread derives the key file's key. */
  readonly onDeriving?: (() => void) | undefined
}
export interface OpenKeychain {
  readonly keychain: Keychain
  /** Records the backend. Call after the node has opened successfully. */
  remember(): Promise<void>
}

/** Opens the keychain of a store, or chooses one for a new store. Errors: the keychains', `keys-missing`, `bad-request`. */
export async function openKeychain(needs: KeychainDeps): Promise<OpenKeychain> {
  const backend = await backendOf(needs.directory)
  const keychain = backend === 'os' ? await openOsBackend(needs) : backend === 'file' ? await openFileBackend(needs) : undefined
  return keychain ? opened(needs, backend, keychain) : await chooseKeychain(needs)
}

/** Opens a keychain for recovery, preferring the existing one. A key file that cannot be opened is renamed, not overwritten. */
export async function openKeychainForRecovery(needs: KeychainDeps): Promise<OpenKeychain> {
  const { directory, terminal } = needs
  try {
    const keychain = (await hasFileKeychain(directory))
      ? await openFileBackend(needs)
      : (await readMarker(directory)) === 'os'
        ? await needs.openOs()
        : undefined
    if (keychain) return opened(needs, undefined, keychain)
  } catch (error) {
    if (!isVivimError(error, 'keychain-wrong-passphrase', 'keychain-corrupt', 'keychain-unavailable', 'passphrase-needed'))
      throw error
    if (await hasFileKeychain(directory)) {
      if (terminal.interactive) {
        const answer = await terminal.ask(
          'The key file does not open. Set it aside and continue with the recovery phrase? [y/N] ',
        )
        if (!/^y(es)?$/i.test(answer.trim())) throw error
      }
      await rename(join(directory, 'keychain.json'), join(directory, 'keychain.json.before-recovery'))
    }
  }
  return await chooseKeychain(needs)
}

/** Undefined for a store that is new. */
const backendOf = async (directory: string): Promise<Backend | undefined> =>
  (await readMarker(directory)) ?? ((await hasFileKeychain(directory)) ? 'file' : undefined)

const opened = ({ directory }: KeychainDeps, known: Backend | undefined, keychain: Keychain): OpenKeychain => ({
  keychain,
  remember: () => writeMarker(directory, known ?? (keychain.name === 'passphrase file' ? 'file' : 'os')),
})

async function openOsBackend({ openOs, passphraseFile, terminal }: KeychainDeps): Promise<Keychain> {
  if (passphraseFile !== undefined)
    terminal.say('This store’s keys are stored in the system’s keychain; the passphrase file is not used.')
  try {
    return await openOs()
  } catch (cause) {
    if (!isVivimError(cause, 'keychain-unavailable')) throw cause
    throw new VivimError(
      'keychain-unavailable',
      [
        'This store’s keys are in the system’s keychain, which is not responding. Run this in a desktop session with the keychain unlocked;',
        'if the keychain is lost, “vivim account recover” restores the keys from the recovery phrase.',
      ].join(' '),
      { cause },
    )
  }
}

async function openFileBackend(needs: KeychainDeps): Promise<Keychain> {
  const { directory, configDirectory, random, terminal, typed, onDeriving } = needs
  if (!(await hasFileKeychain(directory))) {
    throw new VivimError(
      'keys-missing',
      'The key file keychain.json is missing from the data directory. Put it back, or run “vivim account recover”.',
    )
  }
  const open = (passphrase: Uint8Array) => openFileKeychain({ directory, passphrase, random, onDeriving })
  const given = await givenPassphrase(needs, terminal.say)
  if (given) return await open(given)
  if (typed) return await open(Uint8Array.from(typed))
  const generated = await readGenerated(generatedPath(configDirectory, directory))
  if (generated !== undefined) {
    try {
      return await open(passphraseBytes(generated))
    } catch (error) {
      if (!isVivimError(error, 'keychain-wrong-passphrase') || !terminal.interactive) throw error
    }
  }
  for (const text of generated === undefined ? await allGenerated(configDirectory) : []) {
    const keychain = await open(passphraseBytes(text)).catch(ignoreErrors('keychain-wrong-passphrase'))
    if (!keychain) continue
    await replaceFile(generatedPath(configDirectory, directory), Buffer.from(text))
    return keychain
  }
  if (!terminal.interactive) {
    throw new VivimError(
      'passphrase-needed',
      'The keys are encrypted with a passphrase. Use --passphrase-file FILE, or run this in a terminal.',
    )
  }
  for (let tries = 1; ; tries++) {
    try {
      return await open(await askPassphrase(terminal))
    } catch (error) {
      if (!isVivimError(error, 'keychain-wrong-passphrase') || tries === 3) throw error
      terminal.say(error.message)
    }
  }
}

async function chooseKeychain(needs: KeychainDeps): Promise<OpenKeychain> {
  const { directory, random, terminal, typed, openOs } = needs
  const file = async (passphrase: Uint8Array, cost?: KdfCost) =>
    opened(needs, 'file', await openFileKeychain({ directory, passphrase, random, ...(cost && { cost }) }))
  const given = await givenPassphrase(needs, terminal.say)
  if (given) return await file(given)
  if (typed) return await file(validateNewPassphrase(typed))
  try {
    return opened(needs, 'os', await openOs())
  } catch (error) {
    if (!isVivimError(error, 'keychain-unavailable')) throw error
    const { text, cost } = await newPassphrase(needs, error)
    return await file(passphraseBytes(text), cost)
  }
}

/** Applies the terminal prompt's length rule to a new passphrase entered in the UI. */
function validateNewPassphrase(typed: Uint8Array): Uint8Array {
  if ([...new TextDecoder().decode(typed)].length < minPassphraseLength)
    throw new VivimError('bad-request', `A passphrase needs at least ${minPassphraseLength} characters.`)
  return Uint8Array.from(typed)
}

async function newPassphrase(
  { directory, configDirectory, random, terminal, generate }: KeychainDeps,
  cause: VivimError,
): Promise<{ text: string; cost?: KdfCost }> {
  if (terminal.interactive) {
    terminal.say('This machine has no keychain to keep your keys in, so a passphrase protects them: you enter it at every start.')
    terminal.say('Press Enter for a random one instead, kept in a file that only you can read.')
    const text = await askNewPassphrase(terminal, true)
    if (text !== undefined) return { text }
  } else if (!generate) {
    throw new VivimError(
      'keychain-absent',
      'There is no keychain here for a new store’s keys. Give --passphrase-file FILE, or begin with “vivim serve” in a terminal or with --generate-passphrase.',
      { cause },
    )
  }
  const path = generatedPath(configDirectory, directory)
  const text = await makeGenerated(path, random)
  terminal.say(`There is no keychain here, so a random passphrase was made. It protects your keys and is kept in ${path}.`)
  terminal.say(
    'Anyone who can read that file and the data directory can read your data. “vivim account passphrase” sets one that only you know.',
  )
  return { text, cost: randomCost }
}
