/** The invited person's side. An accepted invite is stored first, so that connecting resumes when the inviter comes online. */

import type { ContextWith, FeatureHooks, Unsent } from '../../base/feature.ts'
import { createHomeTask } from '../../base/home-task.ts'
import type { FriendConnection, invites } from '../../contract/api/social/invites.ts'
import { backoff } from '../../contract/backoff.ts'
import { DAY, LATEST_ANSWER_MS, MINUTE } from '../../contract/durations.ts'
import { type ErrorCode, ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { findInvite } from '../../contract/social/invite-text.ts'
import { readShortInvite } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { unreachable } from '../people/index.ts'
import { type Accepted, accepted } from './accepted-records.ts'
import type { InviteMail } from './by-mail.ts'
import { catchUpInvites } from './catch-up.ts'
import { type InvitesDeps, KEEP_MS } from './deps.ts'
import { createDismissals, dismissed } from './dismissed.ts'
import { createEarlyMessages } from './early.ts'
import { grantedMessage, type Redeemed, redeemBody, redeemRequest } from './messages.ts'
import { readInvite } from './read-invite.ts'
import type { Invites, ShareListener } from './types.ts'

const MAX_ACCEPTED = 200
const MAX_REPLACED = 10
const ANSWER_WAIT_MS = 20_000
const ATTEMPT_TIMEOUT_MS = 60_000
/** A direct connection gets this head start on mail. */
const MAIL_AFTER_MS = 2000
/** How long the user waits for a reply by mail, in case the inviter is online. */
const MAIL_ANSWER_WAIT_MS = 3000
/** The pause before the request is mailed again: if the inviter has evidently answered it, or has been silent for 120 days. */
const MAIL_AGAIN_MS = { usual: DAY, answered: 10 * MINUTE, silent: 16 * DAY }
/** An inviter sends these before the reply in any case. */
const PRECEDES_REPLY = /^(people|circles?|delivery|invites)\./

const RETRY_DELAYS = { first: 2000, most: 60_000 }

/** An invite that seems to have expired may have been used in time, with the reply still in the mailbox. */
const awaitsReply = ({ link, error, ask }: Accepted): boolean => link !== null || error === 'invite-expired' || ask === 'open'
/** The user follows the inviter only because of this invite, so the inviter's word that the two are friends answers it. */
const asksForFriendship = (entry: Accepted | undefined): entry is Accepted => entry?.early?.follows === true && awaitsReply(entry)

function expiryOf({ created, answered = created, link, circle, replaced, ask, early }: Accepted): number {
  // Like any pending follow, it lasts until it is answered or taken back. Only the link says how to reach the inviter.
  if (link && early?.follows && !ask) return Infinity
  return answered + (link || circle || replaced?.length || ask ? LATEST_ANSWER_MS : KEEP_MS)
}

const circlesOf = ({ circle, moreCircles = [] }: Pick<Accepted, 'circle' | 'moreCircles'>): string[] => [
  ...(circle ? [circle] : []),
  ...moreCircles,
]
function withCircles(circles: readonly string[]): Pick<Accepted, 'circle' | 'moreCircles'> {
  const [circle = null, ...moreCircles] = [...new Set(circles)].slice(-MAX_REPLACED - 1)
  return { circle, moreCircles }
}

/** Each one-time invite may lead to its own share or circle, so the invite `next` must not displace them. */
function unanswered({ link, created, mailed, replaced = [] }: Accepted, next: string): Accepted['replaced'] {
  const all = [...replaced, ...(link ? [{ link, created, mailed }] : [])]
  const open = all.filter((one) => one.link !== next && readInvite(one.link).short?.once)
  if (open.filter((one) => one.mailed === undefined).length > MAX_REPLACED)
    throw new VivimError('too-large', 'Wait until this person has answered the other invites.')
  return open.slice(-MAX_REPLACED)
}

export function acceptInvites(
  context: ContextWith<'accounts' | 'after' | 'clock' | 'onCommit' | 'records' | 'scheduler'>,
  deps: InvitesDeps,
  inviteMail: InviteMail,
  shareListeners: readonly ShareListener[],
) {
  const { delivery, people, mail, acceptCircle } = deps
  const early = createEarlyMessages(context, deps, inviteMail)
  const dismissals = createDismissals(context, deps)
  const { records, clock } = context
  const tasks = context.scheduler.scope('connecting with a friend')
  const locked = createLocks()
  const lastMails = new Map<string, 'sending' | 'tried'>()
  const attempts = new Map<string, { failures: number; next: number; running?: Promise<void> | undefined }>()

  /** Asks the inviter directly. False if only a reply by mail can settle the invite. Errors: those of the network. */
  async function contact(account: Did, inviter: Did, entry: Accepted): Promise<boolean> {
    const { link, created, mailed, replaced = [] } = entry
    if (!link) return true
    for (const earlier of replaced) await contact(account, inviter, { ...entry, mailed: undefined, ...earlier, replaced: [] })
    const once = readInvite(link).short?.once
    const settleWith = (reply: Redeemed | undefined) => settle(account, inviter, created, reply).then(() => true)
    // Only the inviter knows whether a mailed request came in time.
    if (once && once.expires <= clock.now() && !entry.ask)
      return mailed === undefined && (await settleWith({ error: 'invite-expired' }))
    const signal = AbortSignal.any([tasks.signal, AbortSignal.timeout(ATTEMPT_TIMEOUT_MS)])
    await delivery.resolve(account, link, signal)
    // A user who still waits for the answer can choose whether to ask.
    const ask = entry.ask !== undefined || (await records(account).get(accepted, inviter))?.early !== undefined
    const body = once && (await redeemBody(people, account, once.secret, ask))
    return await settleWith(body && (await delivery.request(account, inviter, redeemRequest, body, signal)))
  }

  /** `reply` is undefined for a link that anyone may use. */
  async function connect(account: Did, inviter: Did, entry: Accepted, reply: Redeemed | undefined): Promise<Partial<Accepted>> {
    if (!reply) return await people.follow(account, await people.resolve(account, inviter)).then(() => ({}))
    if ('error' in reply) {
      await early.abandon(account, inviter, entry, reply.error, reply.isAsked)
      // Removing the post would also remove what the user wrote under it.
      if (reply.isShareRevoked && entry.post?.hasReply === false)
        for (const listener of shareListeners) await listener.withdraw(account, inviter, entry.post.id)
      // The share that a late answer brings must not wait for approval.
      if (reply.isAsked) await records(account).update((batch) => people.trust(batch, inviter))
      return { error: reply.error, ask: reply.isAsked ? 'open' : undefined }
    }
    await people.remember(account, inviter, reply.profile)
    const isAsked = entry.early?.follows === true
    // Until the first answer, only the user or the inviter can have ended the invite's follow.
    await people.befriend(account, inviter, { isAsked, keepsUnfollow: isAsked && entry.link !== null })
    const circles = withCircles([...circlesOf(entry), ...circlesOf(reply)])
    return { ...circles, error: null, isStranger: false, early: { follows: false } }
  }

  /** Applies the answer to the invite that was accepted at `created`. It may come both directly and by mail. */
  const settle = (account: Did, inviter: Did, created: number, given: Redeemed | undefined): Promise<void> =>
    locked(`answer ${account} ${inviter}`, async () => {
      const entry = await records(account).get(accepted, inviter)
      if (!entry && given && !('error' in given)) return await dismissals.takeWelcome(account, inviter, given)
      const isCurrent = entry?.created === created
      const replaced = entry?.replaced?.filter((one) => one.created !== created)
      if (!entry || !((!isCurrent && replaced?.length !== entry.replaced?.length) || awaitsReply(entry))) return
      const reply = (given && 'error' in given && (entry.early?.follows || entry.ask) && given.welcome) || given
      const isWelcome = reply !== undefined && !('error' in reply)
      // An earlier invite from the same person still connects the two, whatever becomes of the latest.
      const changes = isCurrent || isWelcome ? await connect(account, inviter, entry, reply) : {}
      const closed = isCurrent && { link: null, ask: undefined, answered: clock.now() }
      await change(account, inviter, entry, { ...closed, ...changes, replaced })
      if (isCurrent) attempts.delete(`${account} ${entry.link}`)
      if (entry.early || entry.ask) delivery.retryNow()
      // A reply that was mailed with the request was refused with it.
      if (isWelcome && entry.ask === 'open' && entry.post?.hasReply)
        await delivery.repair.mailAgain(account, inviter, clock.now(), []).catch(ignoreErrors('too-many-requests'))
    })

  async function forget(account: Did, inviter: Did, reason: ErrorCode): Promise<void> {
    const entry = await records(account).get(accepted, inviter)
    if (entry?.link) await early.abandon(account, inviter, entry, reason)
    await records(account).update((batch) => {
      batch.delete(accepted, inviter)
      if (reason === 'cancelled' && entry && awaitsReply(entry) && !entry.oneWay)
        batch.put(dismissed, inviter, { at: clock.now() })
    })
  }

  /** Applies `changes` unless the entry was dismissed or replaced meanwhile. */
  const change = (account: Did, inviter: string, before: Accepted, changes: Partial<Accepted>): Promise<void> =>
    records(account).update(async (batch) => {
      const current = await batch.get(accepted, inviter)
      if (current?.created === before.created) batch.put(accepted, inviter, { ...current, ...changes })
    })

  /** Mails the request, unless that was done less than `gap` ago. */
  const requestByMail = (account: Did, inviter: Did, gap: number): Promise<void> =>
    locked(`${account} ${inviter}`, async () => {
      const entry = await records(account).get(accepted, inviter)
      const short = entry?.link ? readInvite(entry.link).short : undefined
      if (!entry || !short?.mail || !mail.isReady(account) || Math.abs(clock.now() - (entry.mailed ?? 0)) < gap) return
      await early.begin(account, inviter)
      for (const { link, created, mailed = 0 } of entry.replaced ?? []) {
        const earlier = readInvite(link).short
        if (earlier && Math.abs(clock.now() - mailed) >= gap) await inviteMail.request(account, earlier, created)
      }
      await inviteMail.request(account, short, entry.created)
      await change(account, inviter, entry, { mailed: clock.now() })
      if (entry.replaced?.length) delivery.retryNow()
    }).catch(unreachable)

  inviteMail.onReply(settle)
  delivery.on(grantedMessage, async ({ account, from, body }) => {
    const entry = await records(account).get(accepted, from)
    await settle(account, from as Did, entry?.created ?? 0, body)
  })

  catchUpInvites(deps, {
    awaitsWelcome: async (account, inviter) => asksForFriendship(await records(account).get(accepted, inviter)),
    async takeWelcome(account, inviter, welcome) {
      const entry = await records(account).get(accepted, inviter)
      // Of several invites, the inviter may have seen only one. Their requests then stay open.
      if (asksForFriendship(entry)) await settle(account, inviter, entry.replaced?.length ? 0 : entry.created, welcome)
    },
  })

  // Other mail from the inviter suggests that the reply was lost. It waits only if it would be dropped as a stranger's.
  delivery.extend({
    async filter({ account, peer, direction, type }) {
      const entry = direction === 'in' && !PRECEDES_REPLY.test(type) ? await records(account).get(accepted, peer) : undefined
      if (!entry?.link || entry.mailed === undefined || !readInvite(entry.link).short?.once) return true
      tasks.run(`mail again ${account} ${peer}`, () => requestByMail(account, peer as Did, MAIL_AGAIN_MS.answered))
      if (await people.isTrusted(account, peer)) return true
      throw new VivimError('unavailable')
    },
  })

  function attempt(account: Did, inviter: Did, entry: Accepted): Promise<void> {
    const key = `${account} ${entry.link}`
    const state = attempts.getOrInsert(key, { failures: 0, next: 0 })
    async function run(): Promise<void> {
      const gap = MAIL_AGAIN_MS[clock.now() - entry.created > LATEST_ANSWER_MS ? 'silent' : 'usual']
      const byMail = (): Promise<void> => requestByMail(account, inviter, gap)
      // A new user's mailbox may be ready only a few seconds later.
      const byMailSoon = (): void =>
        tasks.later(`mail ${account} ${inviter}`, MAIL_AFTER_MS, () => byMail().then(() => state.running && byMailSoon()))
      byMailSoon()
      const isAnswered = await contact(account, inviter, entry).catch(unreachable)
      tasks.cancel(`mail ${account} ${inviter}`)
      if (!isAnswered) {
        state.failures++
        await early.begin(account, inviter)
        return await byMail()
      }
      attempts.delete(key)
    }
    state.running ??= run().finally(() => {
      state.running = undefined
      state.next = clock.now() + backoff(RETRY_DELAYS, state.failures)
    })
    return state.running
  }

  /** Returns when to run again. The circle's invitation is a commit, which also causes a run. */
  async function resume(account: Did): Promise<number> {
    let next = await dismissals.resume(account)
    for (const { key, value: entry } of await records(account).all(accepted)) {
      const state = attempts.get(`${account} ${entry.link}`)
      if (expiryOf(entry) < clock.now()) await forget(account, key as Did, 'invite-expired')
      else if (entry.link) {
        if (!state?.running && (state?.next ?? 0) <= clock.now())
          tasks.run(`${account} ${key}`, () => attempt(account, key as Did, entry))
        next = Math.min(next, Math.max(state?.next ?? 0, clock.now() + RETRY_DELAYS.first))
      }
      for (const circle of circlesOf(entry))
        if (await acceptCircle(account, circle).catch(ignoreErrors('not-found')))
          await locked(`answer ${account} ${key}`, async () => {
            const current = await records(account).get(accepted, key)
            if (current) await change(account, key, current, withCircles(circlesOf(current).filter((id) => id !== circle)))
          })
        else next = Math.min(next, clock.now() + RETRY_DELAYS.most)
    }
    return next
  }

  async function view(account: Did, id: Did, { link, error, oneWay, mailed, post, ask }: Accepted): Promise<FriendConnection> {
    const pending = mailed || attempts.get(`${account} ${link}`)?.failures ? 'waiting' : 'looking'
    return {
      id,
      person: await people.person(account, id),
      state: link ? pending : error ? 'failed' : 'connected',
      error,
      post: post?.id,
      circleName: link ? readInvite(link).short?.circle : undefined,
      ...(ask === 'open' && { asked: true }),
      mailed: mailed !== undefined,
      oneWay: oneWay === true && !(await people.isFollower(account, id)),
    }
  }

  const accept: Invites['accept'] = async (account, text, { post, ask } = {}) => {
    const { link, short } = readInvite(text)
    await people.requireProfile(account)
    const inviter = short?.account ?? ((await delivery.resolve(account, link)).id as Did)
    if (inviter === account) throw new VivimError('invite-own')
    if (await people.isBlocked(account, inviter)) throw new VivimError('forbidden', 'Unblock this person first.')
    if (short?.once && short.once.expires + (ask ? KEEP_MS : 0) <= clock.now()) throw new VivimError('invite-expired')
    if (delivery.mode() === 'off' && !delivery.publicUrl() && !(await delivery.isHome(inviter)))
      throw new VivimError('network-off')

    await people.noteInviter(account, link)
    const entry: Accepted = {
      created: clock.now(),
      link,
      circle: null,
      error: null,
      oneWay: !short?.once,
      ask: ask ? 'wanted' : undefined,
      isStranger: !(await delivery.contact(account, inviter)),
      post: post === undefined ? undefined : { id: post, hasReply: false },
    }
    const before = await records(account).update(async (batch) => {
      const old = await batch.get(accepted, inviter)
      if (!old && (await records(account).count(accepted)) >= MAX_ACCEPTED)
        throw new VivimError('too-large', `Up to ${MAX_ACCEPTED} invites can be accepted in 30 days.`)
      entry.replaced = old && unanswered(old, link)
      if (old) Object.assign(entry, withCircles(circlesOf(old)), { created: Math.max(entry.created, old.created + 1) })
      if (old?.link) entry.early = old.early
      if (entry.early?.follows) await people.followInviter(batch, account, inviter, { send: false })
      if (old?.post && (old.link === link || old.post.id === post)) entry.post = old.post
      batch.put(accepted, inviter, entry)
      if (await batch.get(dismissed, inviter)) batch.delete(dismissed, inviter)
      return old
    })
    const timeout = Promise.withResolvers<void>()
    const cancel = context.after(
      short?.mail && mail.status(account).enabled ? MAIL_AFTER_MS + MAIL_ANSWER_WAIT_MS : ANSWER_WAIT_MS,
      timeout.resolve,
    )
    await Promise.race([attempt(account, inviter, entry), timeout.promise]).finally(cancel)
    await early.begin(account, inviter)
    const after = (await records(account).get(accepted, inviter)) ?? entry
    if (!after.error || (ask && after.ask === 'open')) return await view(account, inviter, after)
    // A mailed request has asked the inviter, who may still accept it.
    if (after.ask !== 'open')
      await records(account).update((batch) => (before ? batch.put(accepted, inviter, before) : batch.delete(accepted, inviter)))
    throw new VivimError(after.error)
  }

  people.beforeFollow(async (account, who) => {
    const found = findInvite(who)
    if (found && readShortInvite(found)?.once && (await accept(account, who)).state !== 'connected')
      throw new VivimError('peer-unreachable', 'VIVIM keeps trying until the invite expires.')
  })

  /** Mails the requests that a direct attempt still delays, each once. */
  async function sendWaiting(): Promise<Unsent> {
    const unsent = { messages: 0, isSending: false }
    for (const { did: account } of context.accounts().filter(({ did }) => mail.status(did).enabled))
      for (const { key, value } of await records(account).all(accepted)) {
        if (!value.link || value.mailed !== undefined || !readInvite(value.link).short?.mail) continue
        const name = `last mail ${account} ${key}`
        if (mail.isReady(account) && !lastMails.has(name)) {
          lastMails.set(name, 'sending')
          tasks.run(name, () =>
            requestByMail(account, key as Did, MAIL_AGAIN_MS.usual).finally(() => lastMails.set(name, 'tried')),
          )
        }
        unsent.messages++
        unsent.isSending ||= lastMails.get(name) === 'sending' || mail.status(account).state === 'connecting'
      }
    return unsent
  }

  const handlers = {
    'invites.accept': ({ text, ask }, { account }) => accept(account, text, { ask }),
    async 'invites.connections'(_, { account }) {
      const all = (await records(account).all(accepted)).sort((a, b) => b.value.created - a.value.created)
      return { items: await Promise.all(all.map(({ key, value }) => view(account, key as Did, value))), next: null }
    },
    async 'invites.dismiss'({ id }, { account }) {
      await forget(account, id, 'cancelled')
      return {}
    },
  } satisfies Partial<Handlers<typeof invites>>
  const task = createHomeTask(context, { name: 'resuming accepted invites', isHome: delivery.isHome, run: resume })
  return { handlers, accept, sendWaiting, prekeyOf: early.prekeyOf, tasks: [task, { stop: tasks.stop }] satisfies FeatureHooks[] }
}
