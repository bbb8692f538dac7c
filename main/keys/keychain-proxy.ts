/**
 * Proxies the OS keychain to the node over the message port. The keychain is opened and tested once per node start.
 * Invariants: `set` succeeds only after reading the value back. `open` fails if the keychain does, so a broken keychain is
 * never mistaken for missing keys.
 */
import type { KeychainAnswer, KeychainRequest, StartKeys } from '../../node-core/contract/desktop/desktop-keys.ts'
import { toProblem, VivimError } from '../../node-core/contract/errors.ts'
import type { Keychain } from '../../node-core/ports/keychain.ts'
import type { EntryNames } from './names.ts'

export interface KeychainProxy {
  /** Returns this store's secrets. Empty if the keychain cannot be opened; the node gets the error on its own request. */
  held(): Promise<StartKeys['held']>
  answer(question: KeychainRequest): Promise<Omit<KeychainAnswer, 'type' | 'ask'>>
  /** The error from the last attempt to open the keychain, if any. */
  readonly trouble: unknown
}

/** @param open opens and tests the OS keychain; throws if it is missing or locked */
export function createKeychainProxy(open: () => Promise<Keychain>, names: EntryNames): KeychainProxy {
  let opened: Promise<Keychain> | undefined
  let trouble: unknown
  const keychain = () => {
    opened ??= open().then(
      (found) => {
        trouble = undefined
        return found
      },
      (error: unknown) => {
        trouble = error
        throw error
      },
    )
    return opened
  }

  const run = async (question: KeychainRequest): Promise<Omit<KeychainAnswer, 'type' | 'ask'>> => {
    const os = await keychain()
    if (question.do === 'open') return { name: os.name }
    const { entry } = question
    if (question.do === 'get') {
      const secret = await os.get(entry)
      if (secret) names.add(entry)
      return secret ? { secret } : {}
    }
    if (question.do === 'delete') {
      await os.delete(entry)
      names.remove(entry)
      return {}
    }
    await os.set(entry, question.secret)
    const kept = await os.get(entry)
    const same = kept !== undefined && Buffer.compare(kept, question.secret) === 0
    kept?.fill(0)
    if (!same) throw new VivimError('keychain-unavailable', 'The keychain failed to store a key.')
    names.add(entry)
    return {}
  }

  return {
    get trouble() {
      return trouble
    },
    async held() {
      // Reopen at each start, because the keychain's availability may have changed.
      opened = undefined
      trouble = undefined
      if (names.all.length === 0) return []
      try {
        const os = await keychain()
        const held: StartKeys['held'] = []
        for (const entry of names.all) {
          const secret = await os.get(entry)
          if (secret) held.push({ entry, secret })
        }
        return held
      } catch {
        return []
      }
    },
    async answer(question) {
      try {
        return await run(question)
      } catch (error) {
        const { code, title, detail } = toProblem(error)
        return { failed: { code, text: detail ?? title } }
      } finally {
        if (question.do === 'set') question.secret.fill(0)
      }
    },
  }
}
