/** Assembles the feature, and keeps the mailboxes open on each account's home node. */

import { withAllowance } from '../../base/allowance.ts'
import { createCache } from '../../base/cache/index.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { type DeltaChatStatus, type MailRefusal, mailRefusal } from '../../contract/api/social/delta-chat.ts'
import { DAY, HOUR } from '../../contract/durations.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Outgoing } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { phoneCirclesOf } from '../circles/index.ts'
import { createAdmission, idFor } from './admission.ts'
import type { DeltaChatDeps } from './deps.ts'
import { createFormerChats } from './former.ts'
import { deltaChatHandlers } from './handlers.ts'
import { createHeldMails } from './held.ts'
import { activeIn, createIdentities } from './identity.ts'
import { createJoining } from './joining.ts'
import { createLinks, TOKEN_KEPT_MS } from './links.ts'
import { openMailboxes } from './mailboxes.ts'
import { codeOf, createAnnouncer } from './own-phone.ts'
import { createPending } from './pending.ts'
import { createReceiver } from './receive.ts'
import { type Announcement, type Applicant, allPeers, earlyShares, type Identity, pendingItems, tokens } from './records.ts'
import type { JoinRequests } from './requests.ts'
import { createSender } from './send.ts'
import type { Session } from './session.ts'
import { createShares } from './shares.ts'
import { readPrivateKey } from './wire/openpgp.ts'
import { Refusal } from './wire/refusal.ts'

const TICK_MS = 15_000
const REFUSALS_KEPT_MS = 30 * DAY
/** A join takes seconds while the phone is on. */
const UNFINISHED_AFTER_MS = HOUR

export type Running = ReturnType<typeof createRunning>

export function createRunning(deps: DeltaChatDeps, tasks: Scheduler, requests: JoinRequests) {
  const { context, delivery, mail, people } = deps
  const { records, clock } = context
  const sessions = new Map<Did, Session>()
  const lastTicks = new Map<Did, number>()
  const exclusive = createLocks()
  const identities = createIdentities(deps, tasks.signal)
  const links = createLinks(deps, identities, addressesOf)
  const pending = createPending(deps)
  const admission = createAdmission(deps, identities, pending)
  const held = createHeldMails(deps)
  const withdraw = createFormerChats(deps, pending)
  const shares = createShares(deps, withdraw)
  const send = createSender(deps, shares, withdraw)
  const receive = createReceiver(deps, { joining: createJoining(deps, admission, requests), pending, held, signal: tasks.signal })
  const announcer = createAnnouncer(deps)
  const refusals = createCache<DeltaChatStatus['refused'][number]>(context, {
    name: 'delta-chat.refused',
    source: 'none',
    subject: 'account',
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
  }

  async function close(account: Did): Promise<void> {
    const session = sessions.get(account)
    sessions.delete(account)
    await session?.mailboxes.close()
  }

  /** The current addresses. The home node puts those that work first. */
  async function addressesOf(account: Did, identity: Identity): Promise<string[]> {
    const { logins, time } = await identities.addressesOf(account, identity)
    const session = sessions.get(account)
    const isOpen = session?.identity.fingerprint === identity.fingerprint && session.addresses.time === time
    return isOpen ? session.mailboxes.addresses() : activeIn(logins).map(({ address }) => address)
  }

  /** Opens or closes the account's mailboxes, as its identity, its addresses and the node's role require. */
  const sessionOf = (account: Did): Promise<Session | undefined> =>
    exclusive(account, async () => {
      const mayConnect = isOpen(account) && mail.extra.isOn(account) && (await delivery.isHome(account))
      const identity = mayConnect ? await identities.current(account) : undefined
      const addresses = identity && (await identities.addressesOf(account, identity))
      const open = sessions.get(account)
      if (open?.identity.fingerprint !== identity?.fingerprint || open?.addresses.time !== addresses?.time) await close(account)
      if (!identity || !addresses || sessions.has(account)) return sessions.get(account)
      const key = await readPrivateKey(identity.privateKey)
      if (!isOpen(account)) return undefined
      const mailboxes = openMailboxes(deps, account, addresses, tasks.scope('reading mail from Delta Chat'), {
        async receive(bytes, arrival) {
          // Held mail that has to wait must not hold up anyone else's.
          await releaseHeld(session).catch(ignoreErrors('too-many-requests'))
          await receive(session, bytes, arrival)
        },
        onRefused: (reason) => noteRefusal(account, reason),
        onRead: () => tasks.run(`joins ${account}`, () => settleJoins(account)),
      })
      const session: Session = { account, identity, key, addresses, mailboxes }
      sessions.set(account, session)
      return session
    })

  /** Handles the mail of phones that have joined since it arrived. Call it before any later mail. */
  const releaseHeld = (session: Session): Promise<void> =>
    held.release(session, (bytes, arrival) =>
      receive(session, bytes, arrival).catch(async (error: unknown) => {
        if (tasks.signal.aborted || (isVivimError(error) && (error.retryable || error.status >= 499))) throw error
        if (!(error instanceof Refusal) && !isVivimError(error)) context.failed('handling mail from Delta Chat')(error)
        await noteRefusal(session.account, error instanceof Refusal ? error.reason : 'not-accepted')
      }),
    )

  /** Early shares wait until the mailboxes are empty, because a read receipt may be in them. */
  async function settleJoins(account: Did): Promise<void> {
    const session = sessions.get(account)
    await session?.mailboxes.inTurn(() => releaseHeld(session))
    if (!session?.mailboxes.isConnected() || session.mailboxes.isBusy()) return
    for (const { key, value } of await records(account).all(earlyShares))
      if (value.due > clock.now()) tasks.later(`joins ${account}`, value.due - clock.now(), () => settleJoins(account))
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
    if (hasSlept) session.mailboxes.retry(true)
    await announcer.withdrawOutdated(account).catch(ignoreErrors('unavailable'))
    tasks.run(`joins ${account}`, () => settleJoins(account))
    await identities.provision(account, session.identity, session.mailboxes)
  }

  async function status(account: Did): Promise<Omit<DeltaChatStatus, 'available'>> {
    const identity = await identities.current(account)
    const all = (await allPeers(records(account))).map((peer) => ({ peer, needsInvite: peer.identity !== identity?.fingerprint }))
    const friends: DeltaChatStatus['friends'] = []
    for (const { peer, needsInvite } of all)
      if (peer.isFriend && !(await people.isBlocked(account, peer.id))) {
        const circles = await phoneCirclesOf(records(account), peer.id)
        const unconfirmed = await records(account).count(pendingItems, peer.id)
        const timer = peer.timer?.seconds ?? 0
        friends.push({ person: await people.person(account, peer.id), needsInvite, circles, unconfirmed, timer })
      }
    const { items } = await refusals.list(account, { limit: mailRefusal.options.length })
    const addresses = identity ? await addressesOf(account, identity) : []
    const mailboxes = sessions.get(account)?.mailboxes
    const unfinished = (await records(account).all(tokens)).flatMap(({ key, value }) => {
      const { address, asked, isForOwnPhone, expires, early, started = early?.time ?? null } = value
      const isStuck = address && !asked && !isForOwnPhone && (started ?? 0) + UNFINISHED_AFTER_MS < clock.now()
      const isUsable = value.identity === identity?.fingerprint && expires + TOKEN_KEPT_MS > clock.now()
      return isStuck && isUsable ? { id: idFor(key), started } : []
    })
    return {
      address: addresses[0] ?? null,
      addresses: addresses.map((address) => ({ address, problem: mailboxes?.find(address)?.status().problem ?? null })),
      connected: mailboxes?.isConnected() ?? false,
      unfinished,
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
    handlers: deltaChatHandlers(deps, links, identities),
    accept: admission.accept,
    decline: (account: Did, { fingerprint }: Applicant): Promise<void> => held.drop(account, fingerprint),
    async retry(account: Did): Promise<void> {
      const identity = await identities.current(account)
      for (const peer of await allPeers(records(account)))
        if (peer.identity === identity?.fingerprint) await pending.retry(account, peer)
    },
    review: (account: Did): void => tasks.run(`review ${account}`, () => maintain(account)),
    reconnect(): void {
      for (const { mailboxes } of sessions.values()) mailboxes.retry(false)
    },
    deliver: (message: Outgoing, to: Did): Promise<void> =>
      forPeer(message.account, to, () =>
        send(message, to, async () => {
          const session = await sessionOf(message.account)
          if (!session && (await identities.current(message.account))) throw new VivimError('peer-unreachable')
          return session
        }),
      ),
    async announce(account: Did, kind: Announcement['kind'], id: string): Promise<void> {
      const identity = await identities.current(account)
      if (identity) await announcer.announce(account, identity.fingerprint, kind, id).catch(ignoreErrors('quota-exceeded'))
    },
    isCollecting: (): boolean => [...sessions.values()].some(({ mailboxes }) => mailboxes.isBusy()),
    /** Closes one account's mailboxes, or all. */
    async close(account?: Did): Promise<void> {
      await Promise.all((account ? [account] : [...sessions.keys()]).map(close))
    },
  }
}
