/** Assembles the feature, and keeps the mailbox open on each account's home node. */

import { withAllowance } from '../../base/allowance.ts'
import { createCache } from '../../base/cache/index.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { type DeltaChatStatus, type MailRefusal, mailRefusal } from '../../contract/api/social/delta-chat.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Outgoing } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { phoneCirclesOf } from '../circles/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import { deltaChatHandlers } from './handlers.ts'
import { createLinks } from './links.ts'
import { openMailbox } from './mailbox.ts'
import { codeOf, createAnnouncer } from './own-phone.ts'
import { createReceiver } from './receive.ts'
import { type Announcement, allPeers, earlyShares } from './records.ts'
import { createSender } from './send.ts'
import type { Session } from './session.ts'
import { createShares } from './shares.ts'
import { readPrivateKey } from './wire/openpgp.ts'

const TICK_MS = 15_000
const REFUSALS_KEPT_MS = 30 * DAY

export type Running = ReturnType<typeof createRunning>

export function createRunning(deps: DeltaChatDeps, tasks: Scheduler) {
  const { context, delivery, mail, people, notifications } = deps
  const { records, clock } = context
  const sessions = new Map<Did, Session>()
  const lastTicks = new Map<Did, number>()
  const exclusive = createLocks()
  const links = createLinks(deps, tasks.signal)
  const shares = createShares(deps)
  const send = createSender(deps, shares)
  const receive = createReceiver(deps, tasks.signal)
  const announcer = createAnnouncer(deps)
  const refusals = createCache<DeltaChatStatus['refused'][number]>(context, {
    name: 'delta-chat.refused',
    time: ({ last }) => last,
    limits: () => ({ items: mailRefusal.options.length, bytes: Infinity, age: REFUSALS_KEPT_MS }),
  })
  const isOpen = (account: Did): boolean => !tasks.signal.aborted && context.accounts().some(({ did }) => did === account)
  /** Writes on behalf of the user's own messages, which were within the quota when they were queued. */
  const forPeer = (account: Did, who: string, work: () => Promise<void>): Promise<void> =>
    exclusive(`${account} ${who}`, () => withAllowance('protective', work))

  async function noteRefusal(account: Did, reason: MailRefusal): Promise<void> {
    const count = ((await refusals.get(account, reason))?.count ?? 0) + 1
    await refusals.put(account, reason, { reason, count, last: clock.now() })
    notifications.refresh(account, 'network')
  }

  async function close(account: Did): Promise<void> {
    const session = sessions.get(account)
    sessions.delete(account)
    await session?.mailbox.close()
  }

  /** Opens or closes the account's mailbox, as its identity and the node's role require. */
  const sessionOf = (account: Did): Promise<Session | undefined> =>
    exclusive(account, async () => {
      const mayConnect = isOpen(account) && mail.extra.isOn(account) && (await delivery.isHome(account))
      const identity = mayConnect ? await links.currentIdentity(account) : undefined
      if (sessions.get(account)?.identity.fingerprint !== identity?.fingerprint) await close(account)
      if (!identity || sessions.has(account)) return sessions.get(account)
      const key = await readPrivateKey(identity.privateKey)
      if (!isOpen(account)) return undefined
      const mailbox = openMailbox(deps, account, identity.login, tasks.scope('reading mail from Delta Chat'), {
        receive: (bytes, arrival) => receive(session, bytes, arrival),
        onRefused: (reason) => noteRefusal(account, reason),
        onRead: () => tasks.run(`early shares ${account}`, () => settleEarlyShares(account)),
      })
      const session: Session = { account, identity, key, mailbox }
      sessions.set(account, session)
      return session
    })

  /** Runs only while the mailbox is empty, because a read receipt may be in it. */
  async function settleEarlyShares(account: Did): Promise<void> {
    const session = sessions.get(account)
    if (!session?.mailbox.isConnected() || session.mailbox.isBusy()) return
    for (const { key, value } of await records(account).all(earlyShares))
      if (value.due > clock.now())
        tasks.later(`early shares ${account}`, value.due - clock.now(), () => settleEarlyShares(account))
      else await forPeer(account, key, () => shares.settleEarly(session, key, value)).catch(ignoreErrors())
  }

  async function maintain(account: Did): Promise<void> {
    const session = await sessionOf(account)
    if (!isOpen(account)) return
    tasks.later(`review ${account}`, TICK_MS, () => maintain(account))
    // Timers stand still while the computer sleeps, so a jump of the clock means that the connection is probably dead.
    const hasSlept = clock.now() - (lastTicks.get(account) ?? Infinity) > 4 * TICK_MS
    lastTicks.set(account, clock.now())
    if (!session) return
    if (hasSlept) session.mailbox.retry(true)
    await announcer.withdrawOutdated(account).catch(ignoreErrors('unavailable'))
    tasks.run(`early shares ${account}`, () => settleEarlyShares(account))
  }

  async function status(account: Did): Promise<Omit<DeltaChatStatus, 'available'>> {
    const identity = await links.currentIdentity(account)
    const all = (await allPeers(records(account))).map((peer) => ({ peer, needsInvite: peer.identity !== identity?.fingerprint }))
    const friends: DeltaChatStatus['friends'] = []
    for (const { peer, needsInvite } of all)
      if (peer.isFriend && !(await people.isBlocked(account, peer.id))) {
        const circles = await phoneCirclesOf(records(account), peer.id)
        friends.push({ person: await people.person(account, peer.id), needsInvite, circles })
      }
    const { items } = await refusals.list(account, { limit: mailRefusal.options.length })
    return {
      address: identity?.login.address ?? null,
      connected: sessions.get(account)?.mailbox.isConnected() ?? false,
      friends,
      phones: all.flatMap(({ peer, needsInvite }) =>
        peer.own ? { id: peer.id, ...peer.own, code: codeOf(peer), needsInvite } : [],
      ),
      refused: items.filter(({ last }) => last + REFUSALS_KEPT_MS > clock.now()),
    }
  }

  return {
    links,
    status,
    handlers: deltaChatHandlers(deps, links),
    review: (account: Did): void => tasks.run(`review ${account}`, () => maintain(account)),
    reconnect(): void {
      for (const { mailbox } of sessions.values()) mailbox.retry(false)
    },
    deliver: (message: Outgoing, to: Did): Promise<void> =>
      forPeer(message.account, to, () =>
        send(message, to, async () => {
          const session = await sessionOf(message.account)
          if (!session && (await links.currentIdentity(message.account))) throw new VivimError('peer-unreachable')
          return session
        }),
      ),
    async announce(account: Did, kind: Announcement['kind'], id: string): Promise<void> {
      const identity = await links.currentIdentity(account)
      if (identity) await announcer.announce(account, identity.fingerprint, kind, id).catch(ignoreErrors('quota-exceeded'))
    },
    isCollecting: (): boolean => [...sessions.values()].some(({ mailbox }) => mailbox.isBusy()),
    /** Closes one account's mailbox, or all. */
    async close(account?: Did): Promise<void> {
      await Promise.all((account ? [account] : [...sessions.keys()]).map(close))
    },
  }
}
