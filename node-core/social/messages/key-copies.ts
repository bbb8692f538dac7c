import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import { chatRecords } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { areOutdated, FORMER_KEYS_MS, keyPackagesOf } from './former-keys.ts'
import { type FormerKeys, PREKEYS, type Sessions, type StoredPrekey } from './sessions.ts'
import { loadMls } from './turn.ts'

/** The keys of a very large group would make every update a large mail. */
const MAX_STATE_BYTES = 96 * 1024

export interface Copy extends FormerKeys {
  prekeys?: Pick<StoredPrekey, 'privateKey'>[]
}
export type KeyCopies = ReturnType<typeof createKeyCopies>

export function createKeyCopies({ context, delivery }: MessagesDeps, sessions: Sessions, arrived: (account: Did) => void) {
  const { clock, writer } = context
  const exclusive = createLocks()
  const isFresh = ({ retired }: Copy): boolean => Math.abs(clock.now() - retired) < FORMER_KEYS_MS

  async function copyOf(account: Did, name: string): Promise<Copy | undefined> {
    const computers = await delivery.otherComputers(account)
    const empty = { group: undefined, keyPackages: [], retired: clock.now() }
    if (name === PREKEYS) {
      const keys = (await sessions.getPrekeys(account)).filter(({ copied }) => copied && !areOutdated(copied, computers))
      return { ...empty, prekeys: keys.map(({ privateKey }) => ({ privateKey })) }
    }
    const session = await sessions.get(account, name)
    // Only a computer that the session names is known to need new keys when it is revoked.
    if (!session?.copied || areOutdated(session.copied, computers)) return undefined
    if (!(await context.records(account).get(chatRecords, name))) return undefined
    const { group } = session
    const fits = group && group.state.length <= MAX_STATE_BYTES
    return {
      ...empty,
      group: fits ? { ...group, state: (await loadMls()).withoutSigningKey(group.state) } : undefined,
      keyPackages: keyPackagesOf(session).map(({ keyPackage, secrets }) => ({
        keyPackage,
        secrets: { ...secrets, signaturePrivateKey: new Uint8Array() },
      })),
    }
  }

  /** Deletes the expired copies, stores `added`, and returns the result. */
  const update = (account: Did, name: string, added?: Record<string, Copy>): Promise<Record<string, Copy>> =>
    exclusive(account + name, async () => {
      const before = Object.entries<Copy>({ ...(await sessions.getCopies<Copy>(account, name)), ...added })
      const kept = before.filter(([, copy]) => isFresh(copy))
      const copies = Object.fromEntries(kept)
      if (added || kept.length < before.length) await writer.execute([sessions.copiesQuery(account, name, copies)])
      return copies
    })

  /** By device and chat. The journal holds only that name, and the keys are read when an update is written. */
  const share = context.sharedRows.define<Copy>({
    name: 'chats.keys',
    isMinor: true,
    async read(account, key) {
      const [device, name = ''] = key.split(' ')
      return device === context.accountOf(account).device ? await copyOf(account, name) : undefined
    },
    async write(account, key, copy) {
      const [device = '', name = ''] = key.split(' ')
      if (!copy) return
      await update(account, name, { [device]: { ...copy, retired: Math.min(copy.retired, clock.now()) } })
      arrived(account)
    },
  })

  return {
    /** The other computers' keys for a chat, or their prekeys, by device. */
    get: (account: Did, name: string) => update(account, name),
    /** A query that stores copies after one of their keys was used up. */
    query: sessions.copiesQuery,
    changed: (account: Did, name: string): Promise<void> => share(account, `${context.accountOf(account).device} ${name}`),
  }
}
