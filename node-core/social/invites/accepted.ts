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
import { unreachable } from '../people/index.ts'
import { type InvitesDeps, KEEP_MS } from './deps.ts'
import { redeemRequest } from './messages.ts'

const MAX_ACCEPTED = 200
const ANSWER_WAIT_MS = 20_000
const ATTEMPT_TIMEOUT_MS = 60_000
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
})
type Accepted = z.infer<typeof schema>
/** Keyed by the inviter's DID. */
const accepted = defineCollection({ name: 'invites.accepted', schema })

function read(text: string) {
  const found = findInvite(text)
  if (!found) throw new VivimError('invite-missing')
  return { link: found.link, short: readShortInvite(found) }
}

export function acceptInvites(
  context: ContextWith<'accounts' | 'after' | 'clock' | 'onCommit' | 'records' | 'scheduler'>,
  { delivery, people, acceptCircle }: InvitesDeps,
) {
  const { records, clock } = context
  const tasks = context.scheduler.scope('connecting with a friend')
  const attempts = new Map<string, { failures: number; next: number; running?: Promise<void> | undefined }>()

  /** Errors: those of the network. */
  async function contact(account: Did, inviter: Did, link: string): Promise<Partial<Accepted>> {
    const once = read(link).short?.once
    if (once && once.expires <= clock.now()) return { error: 'invite-expired' }
    const signal = AbortSignal.any([tasks.signal, AbortSignal.timeout(ATTEMPT_TIMEOUT_MS)])
    await delivery.resolve(account, link, signal)
    if (!once) {
      await people.follow(account, await people.resolve(account, inviter))
      return {}
    }
    const body = { secret: once.secret, profile: await people.introduction(account) }
    const reply = await delivery.request(account, inviter, redeemRequest, body, signal)
    if ('error' in reply) return reply
    await people.remember(account, inviter, reply.profile)
    await people.befriend(account, inviter)
    return { circle: reply.circle }
  }

  /** Applies `changes` unless the entry was dismissed or replaced meanwhile. */
  const change = (account: Did, inviter: string, before: Accepted, changes: Partial<Accepted>): Promise<void> =>
    records(account).update(async (batch) => {
      const current = await batch.get(accepted, inviter)
      if (current?.created === before.created) batch.put(accepted, inviter, { ...current, ...changes })
    })

  function attempt(account: Did, inviter: Did, entry: Accepted): Promise<void> {
    const key = `${account} ${entry.link}`
    const state = attempts.get(key) ?? { failures: 0, next: 0 }
    attempts.set(key, state)
    async function run(): Promise<void> {
      const outcome = await contact(account, inviter, entry.link ?? '').catch(unreachable)
      if (outcome) await change(account, inviter, entry, { ...outcome, link: null })
      if (outcome) attempts.delete(key)
      else state.failures++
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

  async function view(account: Did, id: Did, { link, error, oneWay }: Accepted): Promise<FriendConnection> {
    const pending = attempts.get(`${account} ${link}`)?.failures ? 'waiting' : 'looking'
    return {
      id,
      person: await people.person(account, id),
      state: link ? pending : error ? 'failed' : 'connected',
      error,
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
    const cancel = context.after(ANSWER_WAIT_MS, timeout.resolve)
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
