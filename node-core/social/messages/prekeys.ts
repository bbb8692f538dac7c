/**
 * Encrypts messages for someone who has not joined a chat's MLS group yet, so that they need no round trip. A contact card
 * holds a prekey, which is replaced weekly. Its private half is in no backup, and is deleted after 45 days.
 */

import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { hpkeOpen, hpkeSeal } from '../../crypto/hpke.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import { createLocks } from '../../util/lock.ts'
import type { MessagesDeps } from './deps.ts'
import { areExposed, areOutdated, copiedTo } from './former-keys.ts'
import type { KeyCopies } from './key-copies.ts'
import type { Sessions, StoredPrekey } from './sessions.ts'
import { PREKEYS } from './sessions.ts'

const REPLACED_AFTER_MS = 7 * DAY
const USED_FOR_MS = 30 * DAY
const KEPT_FOR_MS = 45 * DAY
const RETRY_MS = 60_000

interface Route {
  chat: string
  from: Did
  to: Did
}
export type Prekeys = ReturnType<typeof createPrekeys>

const associatedData = ({ chat, from, to }: Route): string => `${chat} ${from} ${to}`

export function createPrekeys({ context, delivery, invites }: MessagesDeps, sessions: Sessions, copies: Pick<KeyCopies, 'get'>) {
  const { clock } = context
  const exclusive = createLocks()
  const loaded = new Map<Did, { devices: string; keys: StoredPrekey[]; checked: number; validMs: number }>()

  async function maintain(account: Did): Promise<StoredPrekey[]> {
    const stored = await sessions.getPrekeys(account)
    const now = clock.now()
    // A key from the future was dated by a wrong clock.
    const ageOf = ({ created }: StoredPrekey): number => Math.abs(now - created)
    const computers = await delivery.otherComputers(account)
    const kept = stored.filter((key) => ageOf(key) < KEPT_FOR_MS)
    if (!kept[0] || ageOf(kept[0]) >= REPLACED_AFTER_MS || areExposed(kept[0].copied, computers))
      kept.unshift({ ...x25519Of(context.random(32)), created: now })
    const keys = areOutdated(kept[0]?.copied, computers)
      ? kept.map((key) => ({ ...key, copied: copiedTo(computers, now) }))
      : kept
    if (keys[0] !== stored[0] || keys.length !== stored.length) await sessions.putPrekeys(account, keys)
    return keys
  }

  /** Newest first. None while the disk is full, which must not stop the node from signing. */
  async function keysOf(account: Did): Promise<StoredPrekey[]> {
    const devices = [context.accountOf(account), ...(await delivery.otherComputers(account))].map(({ device }) => device).join()
    const current = (): StoredPrekey[] | undefined => {
      const known = loaded.get(account)
      return known?.devices === devices && Math.abs(clock.now() - known.checked) < known.validMs ? known.keys : undefined
    }
    async function load(): Promise<StoredPrekey[]> {
      const keys = await maintain(account).catch((): StoredPrekey[] => [])
      loaded.set(account, { devices, keys, checked: clock.now(), validMs: keys.length > 0 ? DAY : RETRY_MS })
      return keys
    }
    return current() ?? (await exclusive(account, async () => current() ?? (await load())))
  }

  delivery.extend({
    prekey: async (account) => {
      const [newest] = await keysOf(account)
      return newest && { key: newest.publicKey, until: newest.created + USED_FOR_MS }
    },
  })
  /** The own prekeys, and those that the account's other computers have put on its cards. */
  async function privateKeysOf(account: Did): Promise<Uint8Array[]> {
    const copied = Object.values(await copies.get(account, PREKEYS)).flatMap(({ prekeys = [] }) => prekeys)
    return [...(await keysOf(account)), ...copied].map(({ privateKey }) => privateKey)
  }
  invites.addPrekeys(privateKeysOf)

  return {
    expire: async (account: Did): Promise<void> => void (await privateKeysOf(account)),
    forget: (account: Did): void => void loaded.delete(account),
    /** The prekey on someone's card or in their invite, if usable. A contact's bad key must not stop a message to the others. */
    async of(account: Did, who: Did): Promise<Uint8Array | undefined> {
      const onCard = (await delivery.contact(account, who))?.prekey
      const key = onCard && onCard.until > clock.now() ? onCard.key : await invites.prekeyOf(account, who)
      if (!key) return undefined
      return (await hpkeSeal('first-message', '', new Uint8Array(), key).catch(() => undefined)) && key
    },
    seal: (route: Route, plain: Uint8Array, key: Uint8Array): Promise<Uint8Array> =>
      hpkeSeal('first-message', associatedData(route), plain, key),
    /** Undefined if the message is damaged or its key is gone. */
    async open(route: Route, sealed: Uint8Array): Promise<Uint8Array | undefined> {
      for (const privateKey of await privateKeysOf(route.to)) {
        const plain = await hpkeOpen('first-message', associatedData(route), sealed, privateKey).catch(() => undefined)
        if (plain) return plain
      }
      return undefined
    },
  }
}
