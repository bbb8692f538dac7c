/** Lists the store's accounts, which every command does to choose one. */
import type { accounts } from '../../contract/api/account.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { defaultAccountOf } from './default-account.ts'

export const namePlace = (account: number): string => `account/${account}/name`

export const nameIn = (keysOf: KeysOf, account: number, name: Uint8Array | null): string | null =>
  name && Buffer.from(keysOf(account).sealer.open(namePlace(account), name)).toString()

interface Deps {
  reader: Reader
  keyring: { has(account: Did): boolean; readonly keysOf: KeysOf }
}

export const accountListHandlers = ({ reader, keyring }: Deps): Pick<Handlers<typeof accounts>, 'accounts.list'> => ({
  async 'accounts.list'() {
    const rows = await reader.all<{ id: number; did: Did; created: number; name: Uint8Array | null }>(
      'SELECT id, did, created, name FROM account ORDER BY id',
    )
    return {
      default: (await defaultAccountOf(reader)) ?? null,
      items: rows.map(({ id, did, created, name }) => ({
        did,
        created,
        name: keyring.has(did) ? nameIn(keyring.keysOf, id, name) : null,
      })),
    }
  },
})
