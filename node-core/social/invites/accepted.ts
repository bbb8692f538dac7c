/** The invited person's side. An accepted invite is stored first, so that connecting resumes when the inviter comes online. */
import { z } from 'zod'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { createHomeTask } from '../../base/home-task.ts'
import { defineCollection } from '../../base/records/index.ts'
import { time } from '../../contract/api/fields.ts'
import { type FriendConnection, inviteFailures, type invites } from '../../contract/api/social/invites.ts'
import { backoff } from '../../contract/backoff.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { findInvite } from '../../contract/social/invite-text.ts'
import { readShortInvite } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { unreachable } from '../people/index.ts'
import type { InviteMail } from './by-mail.ts'
import { DAY, type InvitesDeps, KEEP_MS } from './deps.ts'
import { type Redeemed, redeemRequest } from './messages.ts'

const MAX_ACCEPTED = 200
const ANSWER_WAIT_MS = 20_000
const ATTEMPT_TIMEOUT_MS = 60_000
/** A direct connection gets this head start on mail. */
const MAIL_AFTER_MS = 2000
/** How long the user waits for a reply by mail, in case the inviter is online. */
const MAIL_ANSWER_WAIT_MS = 3000
/** The request is mailed again after a day, or sooner if the inviter has evidently answered it. */
const MAIL_AGAIN_MS = { usual: DAY, answered: 600_000 }
/** An inviter sends these before the reply in any case. */
const PRECEDES_REPLY = /^(people|circles|delivery|invites)\./
const RETRY_DELAYS = { first: 2000, most: 60_000 }

const schema = z.object({
  created: time,
  /** Present until the inviter has answered. */
  link: z.string().nullable(),
  /** The circle to join once its invitation arrives. */
  circle: z.string().nullable(),
  error: z.enum(inviteFailures).nullable(),
  /** The link was for anyone, so the inviter does not follow back by itself. */
  oneWay: z.boolean().optional(),
  /** When a mail relay last took the request. */
  mailed: time.optional(),
})
type Accepted = z.infer<typeof schema>
/** Keyed by the inviter's DID. */
const accepted = defineCollection({ name: 'invites.accepted', schema })

function read(text: string) {
  const found = findInvite(text)
  if (!found) throw new VivimError('invite-missing')
  return { link: found.link, short: readShortInvite(found) }
}

/** An invite that seems to have expired may have been used in time, with the reply still in the mailbox. */
const awaitsReply = ({ link, error }: Accepted): boolean => link !== null || error === 'invite-expired'

export function acceptInvites(
  context: ContextWith<'accounts' | 'after' | 'clock' | 'onCommit' | 'records' | 'scheduler'>,
  { delivery, people, mail, acceptCircle }: InvitesDeps,
  inviteMail: InviteMail,
) {
  const { records, clock } = context
  const tasks = context.scheduler.scope('connecting with a friend')
  const locked = createLocks()
  const attempts = new Map<string, { failures: number; next: number; running?: Promise<void> | undefined }>()

  /** Errors: those of the network. */
  async function contact(account: Did, inviter: Did, link: string): Promise<Partial<Accepted>> {
    const once = read(link).short?.once
    if (once && once.expires <= clock.now()) return { error: 'invite-expired' }
    const signal = AbortSignal.any([tasks.signal, AbortSignal.timeout(ATTEMPT_TIMEOUT_MS)])
    await delivery.resolve(account, link, signal)
    if (!once) return await connect(account, inviter, undefined)
    const body = { secret: once.secret, profile: await people.introduction(account) }
    return await connect(account, inviter, await delivery.request(account, inviter, redeemRequest, body, signal))
  }

  /** `reply` is undefined for a link that anyone may use. */
  async function connect(account: Did, inviter: Did, reply: Redeemed | undefined): Promise<Partial<Accepted>> {
    if (!reply) return await people.follow(account, await people.resolve(account, inviter)).then(() => ({}))
    if ('error' in reply) return reply
    await people.remember(account, inviter, reply.profile)
    await people.befriend(account, inviter)
    return { circle: reply.circle, error: null }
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
      const short = entry?.link ? read(entry.link).short : undefined
      if (!entry || !short?.mail || !mail.isReady(account) || Math.abs(clock.now() - (entry.mailed ?? 0)) < gap) return
      await inviteMail.request(account, short, entry.created)
      await change(account, inviter, entry, { mailed: clock.now() })
    }).catch(unreachable)

  inviteMail.onReply(async (account, inviter, created, reply) => {
    const entry = await records(account).get(accepted, inviter)
    if (entry?.created !== created || !awaitsReply(entry)) return
    await change(account, inviter, entry, { ...(await connect(account, inviter, reply)), link: null })
    attempts.delete(`${account} ${entry.link}`)
  })

  // If the reply was lost or overtaken, the inviter's posts would be dropped as a stranger's. So they wait.
  delivery.extend({
    async filter({ account, peer, direction, type }) {
      const entry = direction === 'in' && !PRECEDES_REPLY.test(type) ? await records(account).get(accepted, peer) : undefined
      if (!entry?.link || entry.mailed === undefined || !read(entry.link).short?.once) return true
      tasks.run(`mail again ${account} ${peer}`, () => requestByMail(account, peer as Did, MAIL_AGAIN_MS.answered))
      throw new VivimError('unavailable')
    },
  })

  function attempt(account: Did, inviter: Did, entry: Accepted): Promise<void> {
    const key = `${account} ${entry.link}`
    const state = attempts.get(key) ?? { failures: 0, next: 0 }
    attempts.set(key, state)
    async function run(): Promise<void> {
      const byMail = (): Promise<void> => requestByMail(account, inviter, MAIL_AGAIN_MS.usual)
      // A new user's mailbox may be ready only a few seconds later.
      const byMailSoon = (): void =>
        tasks.later(`mail ${account} ${inviter}`, MAIL_AFTER_MS, () => byMail().then(() => state.running && byMailSoon()))
      byMailSoon()
      const outcome = await contact(account, inviter, entry.link ?? '').catch(unreachable)
      tasks.cancel(`mail ${account} ${inviter}`)
      if (!outcome) {
        state.failures++
        return await byMail()
      }
      // A reply by mail may have come meanwhile.
      if ((await records(account).get(accepted, inviter))?.link) await change(account, inviter, entry, { ...outcome, link: null })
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
    let next = Infinity
    for (const { key, value: entry } of await records(account).all(accepted)) {
      const state = attempts.get(`${account} ${entry.link}`)
      if (entry.created + KEEP_MS < clock.now()) await records(account).update((batch) => batch.delete(accepted, key))
      else if (entry.link) {
        if (!state?.running && (state?.next ?? 0) <= clock.now())
          tasks.run(`${account} ${key}`, () => attempt(account, key as Did, entry))
        next = Math.min(next, Math.max(state?.next ?? 0, clock.now() + RETRY_DELAYS.first))
      } else if (entry.circle) {
        const joined = await acceptCircle(account, entry.circle).catch(ignoreErrors('not-found'))
        if (joined) await change(account, key, entry, { circle: null })
        else next = Math.min(next, clock.now() + RETRY_DELAYS.most)
      }
    }
    return next
  }

  async function view(account: Did, id: Did, { link, error, oneWay, mailed }: Accepted): Promise<FriendConnection> {
    const pending = mailed || attempts.get(`${account} ${link}`)?.failures ? 'waiting' : 'looking'
    return {
      id,
      person: await people.person(account, id),
      state: link ? pending : error ? 'failed' : 'connected',
      error,
      mailed: mailed !== undefined,
      oneWay: oneWay === true && !(await people.isFollower(account, id)),
    }
  }

  async function accept(account: Did, text: string): Promise<FriendConnection> {
    const { link, short } = read(text)
    await people.requireProfile(account)
    const inviter = short?.account ?? ((await delivery.resolve(account, link)).id as Did)
    if (inviter === account) throw new VivimError('invite-own')
    if (await people.isBlocked(account, inviter)) throw new VivimError('forbidden', 'Unblock this person first.')
    if (short?.once && short.once.expires <= clock.now()) throw new VivimError('invite-expired')
    if (delivery.mode() === 'off' && !delivery.publicUrl() && !(await delivery.isHome(inviter)))
      throw new VivimError('network-off')

    await people.noteInviter(account, link)
    const entry = { created: clock.now(), link, circle: null, error: null, oneWay: !short?.once }
    const before = await records(account).update(async (batch) => {
      const old = await batch.get(accepted, inviter)
      if (!old && (await records(account).count(accepted)) >= MAX_ACCEPTED)
        throw new VivimError('too-large', `Up to ${MAX_ACCEPTED} invites can be accepted in 30 days.`)
      batch.put(accepted, inviter, entry)
      return old
    })
    const timeout = Promise.withResolvers<void>()
    const cancel = context.after(
      short?.mail && mail.status(account).enabled ? MAIL_AFTER_MS + MAIL_ANSWER_WAIT_MS : ANSWER_WAIT_MS,
      timeout.resolve,
    )
    await Promise.race([attempt(account, inviter, entry), timeout.promise]).finally(cancel)
    const after = (await records(account).get(accepted, inviter)) ?? entry
    if (!after.error) return await view(account, inviter, after)
    await records(account).update((batch) => (before ? batch.put(accepted, inviter, before) : batch.delete(accepted, inviter)))
    throw new VivimError(after.error)
  }

  people.beforeFollow(async (account, who) => {
    const found = findInvite(who)
    if (found && readShortInvite(found)?.once && (await accept(account, who)).state !== 'connected')
      throw new VivimError('peer-unreachable', 'VIVIM keeps trying until the invite expires.')
  })

  const handlers = {
    'invites.accept': ({ text }, { account }) => accept(account, text),
    async 'invites.connections'(_, { account }) {
      const all = (await records(account).all(accepted)).sort((a, b) => b.value.created - a.value.created)
      return { items: await Promise.all(all.map(({ key, value }) => view(account, key as Did, value))), next: null }
    },
    async 'invites.dismiss'({ id }, { account }) {
      await records(account).update((batch) => batch.delete(accepted, id))
      return {}
    },
  } satisfies Partial<Handlers<typeof invites>>
  const task = createHomeTask(context, { name: 'resuming accepted invites', isHome: delivery.isHome, run: resume })
  return { handlers, tasks: [task, { stop: tasks.stop }] satisfies FeatureHooks[] }
}
