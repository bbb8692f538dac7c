/** Rotates data keys well before their usage limit. */
import { createSecretKey } from 'node:crypto'
import type { OpenAccount } from '../../base/accounts.ts'
import { VivimError } from '../../contract/errors.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { dataKeysOf } from './accounts.ts'
import { decodeBundle, keychainEntryName } from './bundle.ts'
import { newDataKey, ROTATE_AT } from './data-keys.ts'

export interface RotateDeps {
  reader: Reader
  keychain: Keychain
  random: RandomBytes
  writer: { write(queries: readonly Query[]): Promise<void> }
}

/**
 * Rotates each data key used at least `limit` times, or returns undefined if none was. The caller must reopen the returned
 * account in every thread, the writer first. Blobs need no rotation because each has its own key.
 */
export async function rotateKeys(parts: RotateDeps, account: OpenAccount, limit = ROTATE_AT): Promise<OpenAccount | undefined> {
  const rows = await dataKeysOf(parts.reader, account.id)
  let rotated = account
  for (const kind of ['store', 'search'] as const) {
    const { current, keys } = rotated[kind]
    const used = rows.find((row) => row.kind === kind && row.number === current)?.sealed ?? 0
    if (used < limit) continue
    const stored = await parts.keychain.get(keychainEntryName(account.device))
    const header = await parts.reader.get<{ recovery: Uint8Array }>('SELECT recovery FROM account WHERE id = ?', [account.id])
    if (!stored || !header) throw new VivimError('keys-missing')
    const to = {
      account: account.id,
      did: account.did,
      kek: createSecretKey(decodeBundle(stored).kek),
      recovery: header.recovery,
    }
    const { key, insert } = await newDataKey(to, kind, current + 1, parts.random)
    await parts.writer.write([insert])
    rotated = { ...rotated, [kind]: { current: current + 1, keys: new Map([...keys, [current + 1, key]]) } }
  }
  return rotated === account ? undefined : rotated
}
