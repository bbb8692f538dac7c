/** Key operations requested from the desktop UI. Secrets are zeroed after use. */

import { phraseMatchesAccount } from '../../account/identity/roots.ts'
import type { KeysAnswer, KeysTask } from '../../contract/desktop/desktop-keys.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { passphraseBytes } from '../../crypto/passphrase.ts'
import { parsePhrase } from '../../crypto/phrase.ts'
import type { MovableKeychain } from '../../ports/keychain.ts'

export interface KeysTaskDeps {
  readonly keychain: MovableKeychain
  /** Lists all entry names that the store may have in the OS keychain. */
  entries(): Promise<string[]>
  /** The generated passphrase, if any. */
  made: {
    read(): Promise<string | undefined>
    /** Deletes it once it is obsolete. */
    remove(): Promise<void>
  }
  /** The account's recovery phrase. */
  phrase: {
    read(): Promise<string>
    confirm(text: string): Promise<unknown>
    keepRoot(text: string): Promise<unknown>
  }
  library: {
    /** Whether the current library has user data. */
    holds(): Promise<boolean>
    readonly accounts: readonly Did[]
  }
}

export async function doKeysTask(
  task: KeysTask,
  { keychain, entries, made, phrase, library }: KeysTaskDeps,
): Promise<KeysAnswer> {
  const present = async (given: Uint8Array | undefined): Promise<Uint8Array> => {
    if (given) return normalizePassphrase(given)
    const text = await made.read()
    if (text === undefined) throw new VivimError('passphrase-needed')
    return passphraseBytes(text)
  }
  switch (task.do) {
    case 'check':
      await keychain.checkPassphrase(normalizePassphrase(task.passphrase))
      break
    case 'change-passphrase':
      await keychain.changePassphrase(await present(task.current), normalizePassphrase(task.next))
      await made.remove()
      break
    case 'move-to-keychain':
      await keychain.moveTo('os', [], await present(task.current))
      await made.remove()
      break
    case 'move-to-passphrase':
      await keychain.moveTo('file', await entries(), normalizePassphrase(task.next))
      break
    case 'phrase':
      return { phrase: new TextEncoder().encode(await phrase.read()) }
    case 'confirm-phrase':
      await phrase.confirm(decodeAndWipe(task.phrase))
      break
    case 'keep-root':
      await phrase.keepRoot(decodeAndWipe(task.phrase))
      break
    case 'check-phrase': {
      const text = parsePhrase(decodeAndWipe(task.phrase))
      // Restoring this account without a backup would replace its library with an empty one.
      if (task.alone && library.accounts.some((account) => phraseMatchesAccount(text, account)))
        throw new VivimError('already-there')
      return { holds: await library.holds() }
    }
  }
  return {}
}

/** Normalizes a passphrase so that every keyboard yields the same bytes. */
const normalizePassphrase = (bytes: Uint8Array): Uint8Array => passphraseBytes(decodeAndWipe(bytes))

/** Decodes the bytes and zeroes them. */
function decodeAndWipe(bytes: Uint8Array): string {
  const text = new TextDecoder().decode(bytes)
  bytes.fill(0)
  return text
}
