/** A thread's open accounts: their in-memory keys, signers and ciphers. */
import type { OpenAccount } from '../../base/accounts.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { AesSealer, keyedHash } from '../../crypto/seal.ts'
import type { Signer } from '../../log/own-chain.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { AccountKeys, KeysOf, Sealer } from '../../ports/sealer.ts'

interface Open extends AccountKeys {
  readonly account: OpenAccount
  readonly sealer: AesSealer
  readonly search: AesSealer
  readonly signer: Signer
}

export interface Keyring {
  /** Opens an account or updates its keys. */
  open(account: OpenAccount): void
  /** Drops an account's keys. Call `takeUsed` first. */
  close(account: number): void
  has(account: number | Did): boolean
  readonly accounts: readonly OpenAccount[]
  /** Looks up by local ID or DID. Error: `unavailable`. */
  get(account: number | Did): OpenAccount
  signer(account: number): Signer | undefined
  readonly keysOf: KeysOf
  searchSealer(account: number): Sealer
  /** Encryptions per key since the last call, for tracking usage limits. */
  takeUsed(): { account: number; kind: 'store' | 'search'; number: number; seals: number }[]
}

const NOT_OPEN = 'The account is not open.'
export const accountClosed = (): VivimError => new VivimError('unavailable', NOT_OPEN)
/** Whether work failed because its account was closed meanwhile. */
export const isAccountClosed = (error: unknown): boolean => isVivimError(error, 'unavailable') && error.detail === NOT_OPEN

export function createKeyring(random: RandomBytes): Keyring {
  const open = new Map<number, Open>()
  const numbers = new Map<Did, number>()
  const counted = new WeakMap<AesSealer, number>()
  let list: OpenAccount[] | undefined
  const numberOf = (account: number | Did): number => (typeof account === 'number' ? account : (numbers.get(account) ?? 0))
  const find = (account: number): Open => {
    const found = open.get(account)
    if (!found) throw accountClosed()
    return found
  }
  return {
    open(account) {
      const sealer = AesSealer.from(account.store, random)
      list = undefined
      numbers.set(account.did, account.id)
      open.set(account.id, {
        account,
        sealer,
        keyed: keyedHash(account.names),
        search: AesSealer.from(account.search, random),
        signer: { did: account.device, key: account.deviceKey, sealer },
      })
    },
    close(account) {
      const found = open.get(account)
      if (found) numbers.delete(found.account.did)
      open.delete(account)
      list = undefined
    },
    has: (account) => open.has(numberOf(account)),
    get accounts() {
      list ??= [...open.values()].map((one) => one.account)
      return list
    },
    get: (account) => find(numberOf(account)).account,
    signer: (account) => open.get(account)?.signer,
    keysOf: find,
    searchSealer: (account) => find(account).search,
    takeUsed() {
      return [...open.values()].flatMap(({ account, sealer, search }) =>
        (
          [
            ['store', sealer, account.store],
            ['search', search, account.search],
          ] as const
        )
          .map(([kind, one, keys]) => {
            const seals = one.used - (counted.get(one) ?? 0)
            counted.set(one, one.used)
            return { account: account.id, kind, number: keys.current, seals }
          })
          .filter((one) => one.seals > 0),
      )
    },
  }
}
