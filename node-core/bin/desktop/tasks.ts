/** What a person in the window has the running node do with its keys. What they typed is filled with zeros behind it. */
import type { KeysAnswer, KeysTask } from '../../contract/desktop-keys.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { passphraseBytes } from '../../crypto/passphrase.ts'
import { parsePhrase } from '../../crypto/phrase.ts'
import { phraseMatchesAccount } from '../../features/identity/roots.ts'
import type { MovableKeychain } from '../../ports/keychain.ts'

export interface KeysTaskDeps {
  readonly keychain: MovableKeychain
  /** Every name that the store may have put into the system's keychain. */
  entries(): Promise<string[]>
  /** The passphrase that was made for the person, where one was. */
  made: {
    read(): Promise<string | undefined>
    /** It opens nothing any more. */
    remove(): Promise<void>
  }
  /** The account’s 24 words. */
  phrase: {
    read(): Promise<string>
    confirm(text: string): Promise<unknown>
    keepRoot(text: string): Promise<unknown>
  }
  library: {
    /** Whether the one that is here holds anything that a person would miss. */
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
      // It would come back empty, in place of what it holds here.
      if (task.alone && library.accounts.some((account) => phraseMatchesAccount(text, account)))
        throw new VivimError('already-there')
      return { holds: await library.holds() }
    }
  }
  return {}
}

/** The same bytes on every keyboard. */
const normalizePassphrase = (bytes: Uint8Array): Uint8Array => passphraseBytes(decodeAndWipe(bytes))

/** What came over the port is wiped. */
function decodeAndWipe(bytes: Uint8Array): string {
  const text = new TextDecoder().decode(bytes)
  bytes.fill(0)
  return text
}
