/**
 * Mail from the account's other computers, which share its mailboxes. Each such mail has a tag that names one device, and the
 * others leave it in place. It is read first, because it may say that a member was removed or that the home node has changed.
 */
import { setTimeout } from 'node:timers/promises'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import type { Did } from '../../contract/ids.ts'
import type { X25519KeyPair } from '../../crypto/x25519.ts'
import type { MailInbox, MailNetwork } from '../../ports/mail.ts'
import type { TransportHost } from '../delivery/index.ts'
import { createCollector, type Sorter } from './collector.ts'
import { HEADER_FIELDS, type Item, isTaggedFor } from './format.ts'
import type { Link } from './link.ts'

const READ_TIMEOUT_MS = 60_000
/** Everything waits meanwhile, so a network that drops packets is not given the connection's whole timeout. */
const CONNECT_MS = { first: 10_000, second: 3000 }
/** A running home node has collected a mail by then. */
const UNCOLLECTED_MS = 30_000

/** A revocation notice has a tag of its own, because the home node deletes all other mail for a revoked computer. */
export const noticeTagKey = (key: Uint8Array): Uint8Array => Buffer.concat([Buffer.from('revoked'), key])

export interface OwnMailDeps {
  account: Did
  network: Pick<MailNetwork, 'decrypt'>
  delivery: Pick<TransportHost, 'expectsOwnMail' | 'holdsHomeRole' | 'otherNodes' | 'revokedNodes'>
  /** The key pair of this device's grant. */
  deviceKeys(): Promise<X25519KeyPair>
  receive(item: Item, arrived: number): Promise<unknown>
  /** Called when mail for the home node stays in a mailbox. */
  onUncollected(): void
  onSkipped(): void
}
interface OwnMail {
  wake(): void
  isBusy(): boolean
  /** Call it when a link connects or fails. `isStale`: the computer has slept. */
  linksChanged(isStale?: boolean): void
  /** Resolves once the mail that came while this node was away is read, or no mailbox can be reached. */
  read(): Promise<void>
  /** Like `read`, also for mail that has just arrived. */
  readLatest(): Promise<void>
  /** Lists the mailboxes again, and handles what they hold. False if such mail may still wait in one. */
  readAgain(): Promise<boolean>
  /** For the home node's collector. It deletes the mail for revoked devices, and tagged mail from strangers. */
  sortForHome(): Promise<Sorter>
}

export function createOwnMail(
  context: ContextWith<'clock' | 'failed'>,
  { account, network, delivery, deviceKeys, receive, onUncollected, onSkipped }: OwnMailDeps,
  links: () => readonly Link[],
  tasks: Scheduler,
): OwnMail {
  let isRead = false
  let reading: Promise<void> | undefined
  let changed = Promise.withResolvers<void>()
  const hasOthers = (): Promise<boolean> => delivery.expectsOwnMail(account)
  const isConnected = (): boolean => links().some((link) => link.inbox())

  async function checkCollected(inbox: MailInbox, uid: number): Promise<void> {
    const found = await inbox.headers([uid], HEADER_FIELDS).catch(() => undefined)
    if (found?.has(uid)) onUncollected()
  }
  const collector = createCollector(context, {
    tasks,
    links,
    isUrgent: true,
    mayCollect: hasOthers,
    async sorter(inbox) {
      const { publicKey } = await deviceKeys()
      const isHome = await delivery.holdsHomeRole(account)
      return (summary, uid) => {
        if (summary.kind === 'mail' && !summary.tag && !isHome)
          tasks.later('uncollected', UNCOLLECTED_MS, () => checkCollected(inbox, uid))
        return isTaggedFor(summary, publicKey) || isTaggedFor(summary, noticeTagKey(publicKey)) ? 'take' : 'leave'
      }
    },
    decrypt: async (cipherText) => network.decrypt(cipherText, [await deviceKeys()]),
    receive: async (item, arrived) => item.kind === 'computer' && (await receive(item, arrived)),
    contactAddresses: async () => new Set(links().map(({ mailbox }) => mailbox.address)),
    onSkipped,
    onBounce: async () => {},
  })

  /** False if the time ran out, or the route has stopped. */
  async function within(milliseconds: number, work: Promise<unknown>): Promise<boolean> {
    const done = new AbortController()
    const timeout = setTimeout(milliseconds, false, { signal: AbortSignal.any([done.signal, tasks.signal]) }).catch(() => false)
    return await Promise.race([work.then(() => true), timeout]).finally(() => done.abort())
  }
  async function readAll(): Promise<void> {
    const isConnecting = (): boolean => links().some((link) => link.isConnecting())
    // A connection that seemed open may turn out to be dead.
    for (let attempt = 0; attempt < 2; attempt++) {
      while (isConnecting()) if (!(await within(isConnected() ? CONNECT_MS.second : CONNECT_MS.first, changed.promise))) break
      if (!isConnected()) break
      collector.wake()
      await within(READ_TIMEOUT_MS, collector.caughtUp())
      if (isConnected()) break
    }
    isRead = links().length > 0
  }
  async function read(): Promise<void> {
    if (isRead || !(await hasOthers())) return
    reading ??= readAll().finally(() => {
      reading = undefined
    })
    await reading
  }

  let wasConnected = false
  return {
    read,
    wake: collector.wake,
    isBusy: () => collector.isBusy() || reading !== undefined,
    linksChanged(isStale = false) {
      if (isStale || wasConnected !== isConnected()) isRead = false
      wasConnected = isConnected()
      changed.resolve()
      changed = Promise.withResolvers()
    },
    async readLatest() {
      if (!(await hasOthers())) return
      await read()
      await within(READ_TIMEOUT_MS, collector.caughtUp())
    },
    async readAgain() {
      await reading
      await readAll()
      if (!isConnected()) return false
      // The mailboxes that replace a revoked computer's may connect first, and its mail is in none of them.
      const unread = [...Map.groupBy(links(), ({ mailbox }) => mailbox.accountKey).values()]
        .filter((alike) => !alike.some((link) => link.inbox()))
        .flat()
        .filter((link) => !link.isLost())
      for (const link of unread) link.retry(false)
      return unread.length === 0 && !collector.isBusy() && !collector.hasFailedMail()
    },
    async sortForHome() {
      const keys = (await delivery.otherNodes(account)).map(({ key }) => key)
      const own = (await hasOthers()) ? (await deviceKeys()).publicKey : undefined
      if (own) keys.push(own, noticeTagKey(own))
      const revoked = (await delivery.revokedNodes(account)).map(({ key }) => key)
      keys.push(...revoked.map(noticeTagKey))
      const addresses = links().map(({ mailbox }) => mailbox.address)
      return (summary) => {
        if (summary.kind !== 'mail') return summary.kind === 'junk' ? 'delete' : 'take'
        if (!summary.tag) return 'take'
        const isFor = (key: Uint8Array): boolean => isTaggedFor(summary, key)
        // The account's own mail may also be for a restored computer whose grant has not arrived yet.
        return keys.some(isFor) || (addresses.includes(summary.from) && !revoked.some(isFor)) ? 'leave' : 'delete'
      }
    },
  }
}
