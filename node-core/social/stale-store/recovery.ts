/**
 * Acts on the proof that this store lacks an event which its device has written: it continues as after a restore, with a new key.
 * Invariants: a device key is given up once. The holds are stored before the key is replaced, and an interrupted replacement is
 * finished at the next start.
 */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import type { UserProblem } from '../../contract/problem-kinds.ts'
import { encodeMark, type Mark, openMark, type TransportHost } from '../../network/delivery/index.ts'
import type { MarkMail } from '../../network/mail/index.ts'
import { createLocks } from '../../util/lock.ts'
import type { Membership } from '../membership/index.ts'
import { createDeposits } from './deposits.ts'

/** How long the list of problems says what happened. A running copy is heard of every day. */
const SHOWN_MS = { rollBack: 14 * DAY, copy: 3 * DAY }
/** No store has an event here, so every other holder of the key takes such a mark as proof. */
const BEYOND_ANY_LOG = 2 ** 40 - 1
const KEY = 'latest'

interface Noticed {
  time: number
  /** The date of the last event that the store kept. */
  keptUntil: number
  /** The device that was given up, and the key of its marks. */
  device: Did
  key: Uint8Array
  /** How many other nodes the account had. Pairing with the copy adds one. */
  nodes: number
  copySeen?: number | undefined
  /** When the copy was last told of this computer. */
  told?: number | undefined
}
interface CopiesDeps {
  delivery: Pick<TransportHost, 'holdsHomeRole' | 'otherNodes' | 'witness'>
  mail: MarkMail
  membership: Pick<Membership, 'groups' | 'noteRestore'>
  /** Does nothing without the root key. */
  replaceKey(account: number): Promise<void>
}

export function createStaleStoreRecovery(
  context: ContextWith<'accounts' | 'clock' | 'failed' | 'onCommit' | 'problems' | 'scheduler' | 'storage'>,
  { delivery, mail, membership, replaceKey }: CopiesDeps,
): FeatureHooks {
  const { clock, reader, accountOf } = context
  const { witness } = delivery
  const exclusive = createLocks()
  const stored = createCache<Noticed>(context, {
    name: 'copies.noticed',
    source: 'none',
    subject: 'account',
    time: ({ time }) => time,
    limits: () => ({ items: 10, bytes: Infinity }),
  })
  const states = new Map<Did, Noticed | undefined>()
  const hasOldKey = (account: Did): boolean => states.get(account)?.device === accountOf(account).device

  async function save(account: Did, noticed: Noticed): Promise<void> {
    await stored.put(account, KEY, noticed)
    states.set(account, noticed)
    context.problems.changed(account)
  }
  async function hasRunningCopy(account: Did, { copySeen, nodes, device }: Noticed): Promise<boolean> {
    return (
      copySeen !== undefined &&
      clock.now() < copySeen + SHOWN_MS.copy &&
      (await delivery.otherNodes(account)).filter((one) => one.device !== device).length <= nodes
    )
  }

  async function giveUpKey(account: Did, proof: Mark): Promise<void> {
    const { id, device } = accountOf(account)
    // What was written here since the roll-back is later than the proof.
    const sql = 'SELECT max(milliseconds) AS time FROM event WHERE account = ? AND milliseconds <= ?'
    const keptUntil = (await reader.get<{ time: number | null }>(sql, [id, proof.time]))?.time ?? 1
    await membership.noteRestore(account, keptUntil)
    await save(account, {
      time: clock.now(),
      keptUntil,
      device,
      key: witness.keyOf(account),
      nodes: (await delivery.otherNodes(account)).length,
      copySeen: witness.isOfOtherRun(proof) ? clock.now() : undefined,
    })
    await replaceKey(id)
    deposits.request(account)
  }

  /** Returns whether the mark is this device's, and names an event that the store has. */
  const examine = (account: Did, bytes: Uint8Array): Promise<boolean> =>
    exclusive(account, async () => {
      const own = hasOldKey(account) ? undefined : openMark(witness.keyOf(account), bytes)
      if (own && !(await witness.isMissing(account, own))) return true
      if (own) return await giveUpKey(account, own).then(() => false)
      const noticed = states.get(account)
      const former = noticed && openMark(noticed.key, bytes)
      if (former && witness.isOfOtherRun(former) && former.time > (noticed.copySeen ?? 0)) {
        await save(account, { ...noticed, copySeen: former.time })
        deposits.request(account)
      }
      return false
    })

  /** A copy can check only marks with the key that the two had in common. */
  const tellCopy = (account: Did): Promise<void> =>
    exclusive(account, async () => {
      const noticed = states.get(account)
      if (!noticed) return
      const { told, key } = noticed
      if (told !== undefined && (clock.now() < told + DAY || !(await hasRunningCopy(account, noticed)))) return
      const mark = encodeMark(key, { ...(await witness.current(account)), position: BEYOND_ANY_LOG })
      if (await mail.deposit(account, mark)) await save(account, { ...noticed, told: clock.now() })
    })

  const deposits = createDeposits(context, { delivery, mail, membership, before: tellCopy })
  mail.onMark(examine)
  witness.onReturned(async (account, marks) => {
    for (const mark of marks) await examine(account, mark)
  })

  context.problems.derive(async (account): Promise<UserProblem[]> => {
    const noticed = states.get(account)
    if (!noticed) return []
    const isRecent = Math.abs(clock.now() - noticed.time) < SHOWN_MS.rollBack
    const subject = new Date(noticed.keptUntil).toISOString().slice(0, 10)
    return [
      ...(hasOldKey(account) ? [{ kind: 'key-reused' as const }] : []),
      ...((await hasRunningCopy(account, noticed)) ? [{ kind: 'copy-running' as const }] : []),
      ...(isRecent ? [{ kind: 'rolled-back' as const, subject }] : []),
    ]
  })

  async function load({ did }: { did: Did }): Promise<void> {
    if (!states.has(did)) states.set(did, await stored.get(did, KEY))
  }
  async function resume({ id, did }: { id: number; did: Did }): Promise<void> {
    if (hasOldKey(did)) await replaceKey(id).catch(context.failed('replacing the device key'))
    await deposits.begin(did)
    if (states.get(did)) deposits.request(did)
  }
  let isStarted = false
  return {
    prepareAccount: load,
    async openAccount(account) {
      await load(account)
      if (isStarted) await resume(account)
    },
    closeAccount({ did }) {
      states.delete(did)
      deposits.end(did)
    },
    async start() {
      isStarted = true
      for (const account of context.accounts()) await resume(account)
    },
    sendWaiting: deposits.sendWaiting,
    stop: deposits.stop,
  }
}
