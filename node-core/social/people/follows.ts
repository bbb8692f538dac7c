/** The follow protocol. Only an accepted follow is stored as a follower; a request waits in the request queue. */

import { z } from 'zod'
import { createCache } from '../../base/cache/index.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { takesPublic } from '../../contract/social/actor-kind.ts'
import { type Incoming, isDid, type MessageKind, type Purpose } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { blocked, followers, following, muted, removedFollowers } from './collections.ts'
import type { PeopleDeps } from './deps.ts'
import type { Directory } from './directory.ts'
import { acceptMessage, blockMessage, followMessage, moveMessage, rejectMessage, unfollowMessage } from './messages.ts'
import { requireProfile } from './profile.ts'
import { keepStatement, signRelation } from './recovery.ts'
import type { Requests } from './requests.ts'
import { publicProfile } from './rules.ts'
import type { People } from './types.ts'

/** Beyond either limit, follows wait for approval, so strangers cannot grow the log without bound. */
export const followLimits = { perHour: 100, total: 20_000 } as const

const REJECTIONS_PER_PERSON_AND_HOUR = 5

/** Released nodes stored only the follow's id. */
const heldFollow = z.preprocess(
  (value) => (typeof value === 'string' ? { follow: value } : value),
  z.object({ follow: z.string(), proof: z.custom<Uint8Array>().optional() }),
)

export type Follows = ReturnType<typeof createFollows>

export function createFollows(deps: PeopleDeps, directory: Directory, requests: Requests) {
  const { records, clock } = deps.context
  const { delivery, notifications } = deps
  const listeners: ((account: Did, id: string) => Promise<void>)[] = []
  const mayAccept = createRateLimiter(clock, followLimits.perHour)
  const mayReject = createRateLimiter(clock, REJECTIONS_PER_PERSON_AND_HOUR)
  const exclusive = createLocks()
  const latest = createCache<number>(deps.context, {
    name: 'people.follow-time',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 10_000, bytes: Infinity }),
  })
  const introduction = async (account: Did) => publicProfile(await requireProfile(deps, account), delivery.profileUrl())

  async function accept(account: Did, from: string, follow: string, theirs?: Uint8Array): Promise<void> {
    await records(account).update(async (batch) => {
      if (await batch.get(blocked, from)) throw new VivimError('forbidden')
      // A friend by invite is a follower already, and more mail for them usually follows.
      const purpose = (await batch.get(followers, from))?.follow === '' ? 'addition' : undefined
      batch.put(followers, from, { follow })
      if ((await batch.get(removedFollowers, from)) !== undefined) batch.delete(removedFollowers, from)
      await directory.keep(batch, account, from)
      keepStatement(batch, 'following', from, theirs)
      const profile = await introduction(account)
      const proof = await signRelation(deps, account, { relation: 'follower', who: from, profile })
      delivery.send(batch, account, acceptMessage, { follow, profile, proof }, [from], { purpose })
    })
    for (const listener of listeners) await listener(account, from)
  }

  const queue = requests.define({
    name: 'follow',
    schema: heldFollow,
    accept: (account, from, { follow, proof }) => accept(account, from, follow, proof),
    decline: (account, from, { follow }) =>
      records(account).update((batch) => void delivery.send(batch, account, rejectMessage, { follow }, [from])),
  })

  async function follow(batch: RecordBatch, account: Did, id: string, purpose?: Purpose): Promise<void> {
    if (id === account) throw new VivimError('bad-request', 'You cannot follow yourself.')
    if (await batch.get(blocked, id)) throw new VivimError('forbidden', 'Unblock this person first.')
    if ((await batch.get(following, id))?.state === 'accepted') return
    const profile = await introduction(account)
    const proof = await signRelation(deps, account, { relation: 'following', who: id, profile })
    const sent = delivery.send(batch, account, followMessage, { profile, proof }, [id], { purpose })
    batch.put(following, id, { state: 'pending', follow: sent })
    await directory.keep(batch, account, id)
  }

  /** Follows `id`, and approves their follow whether it has arrived or not. */
  const befriend: People['befriend'] = (account, id, { hasAgreed, isAsked, isInviter, keepsUnfollow } = {}) =>
    exclusive(`${account} ${id}`, async () => {
      await records(account).update(async (batch) => {
        const before = await batch.get(following, id)
        // An inviter's follow shares the mail with the reply to the invite.
        if (before ? !isAsked || !before.follow : !keepsUnfollow)
          await follow(batch, account, id, isInviter ? 'addition' : undefined)
        const own = await batch.get(following, id)
        if (own?.state === 'pending')
          batch.put(following, id, { ...own, state: hasAgreed ? 'accepted' : 'pending', byInvite: true })
        const theirs = await batch.get(followers, id)
        if (!theirs) batch.put(followers, id, { follow: '' })
        else if (isInviter) batch.put(followers, id, { ...theirs, isInvited: true })
      })
      const waiting = await queue.get(account, id, '')
      if (waiting === undefined) return
      await accept(account, id, waiting.follow, waiting.proof)
      await queue.withdraw(account, id, '')
    })

  const followInviter: People['followInviter'] = async (batch, account, id, { send }) => {
    if (await batch.get(following, id)) return false
    if (send) await follow(batch, account, id)
    batch.put(following, id, { follow: '', ...(await batch.get(following, id)), state: 'pending', byInvite: true })
    return true
  }

  const cancelFollow: People['cancelFollow'] = async (batch, id) => {
    const current = await batch.get(following, id)
    if (current?.state !== 'pending') return
    if (current.follow) await delivery.cancel(batch, current.follow)
    batch.delete(following, id)
  }

  const disownFollow: People['disownFollow'] = async (batch, account, id) => {
    if (!(await batch.get(following, id))) delivery.send(batch, account, unfollowMessage, {}, [id])
  }

  async function unfollow(batch: RecordBatch, account: Did, id: string): Promise<void> {
    const current = await batch.get(following, id)
    if (current) delivery.send(batch, account, unfollowMessage, { follow: current.follow }, [id])
    batch.delete(following, id)
  }

  async function removeFollower(batch: RecordBatch, account: Did, id: string): Promise<void> {
    const current = await batch.get(followers, id)
    if (current) delivery.send(batch, account, rejectMessage, { follow: current.follow }, [id])
    if (current && (!isDid(id) || !current.follow || current.isInvited))
      batch.put(removedFollowers, id, delivery.profileUrl() ?? '')
    batch.delete(followers, id)
  }

  deps.deletions.onOverruled(followers, (batch, account, { key, value: { follow } }) => {
    if (takesPublic(key)) delivery.send(batch, account, rejectMessage, { follow }, [key])
  })
  deps.deletions.onOverruled(following, (batch, account, { key, value: { follow } }) => {
    if (takesPublic(key)) delivery.send(batch, account, unfollowMessage, { follow }, [key])
  })

  /**
   * Some servers ignore the removal of a follower, and follow again for them when the account moves. So a removed follower's first
   * follow of a new address is declined. Returns whether this one was.
   */
  async function declineAfterMove(account: Did, from: string, follow: string): Promise<boolean> {
    const removedAt = isDid(from) ? undefined : await records(account).get(removedFollowers, from)
    if (removedAt === undefined) return false
    const hasMoved = removedAt !== delivery.profileUrl()
    await records(account).update((batch) => {
      batch.delete(removedFollowers, from)
      if (hasMoved) delivery.send(batch, account, rejectMessage, { follow }, [from])
    })
    return hasMoved
  }

  /** Drops a follow or unfollow that a later one has overtaken. Only VIVIM messages carry reliable times. */
  const inOrder = <Body>(kind: MessageKind<Body>, handle: (message: Incoming<Body>) => Promise<void>): void =>
    delivery.on(kind, (message) =>
      exclusive(`${message.account} ${message.from}`, async () => {
        const { account, from, time } = message
        if (time < ((await latest.get(account, from)) ?? 0)) return
        await handle(message)
        if (isDid(from)) await latest.put(account, from, time)
      }),
    )

  inOrder(followMessage, async ({ account, from, id, time, body }) => {
    if (await records(account).get(blocked, from)) {
      // Without an answer, their node would show the follow as requested for good.
      if (mayReject(account, from))
        await records(account).update((batch) => void delivery.send(batch, account, rejectMessage, { follow: id }, [from]))
      throw new VivimError('forbidden')
    }
    const { approveFollowers } = await requireProfile(deps, account)
    if (await declineAfterMove(account, from, id)) return
    if (body.profile) await directory.remember(account, from, body.profile)
    const known = await records(account).get(followers, from)
    // An invited friend's node follows by itself when it reads the invite's reply, which must not undo a removal.
    const needsApproval = approveFollowers || (await records(account).get(removedFollowers, from)) !== undefined
    const open = known || (!needsApproval && (await records(account).count(followers)) < followLimits.total)
    if (!open || !mayAccept(account))
      return await queue.hold(account, { from, key: '', text: '', value: { follow: id, proof: body.proof } })
    await accept(account, from, id, body.proof)
    await queue.withdraw(account, from, '')
    await notifications.notify(account, { kind: 'follow', from, written: time })
  })

  inOrder(unfollowMessage, async ({ account, from }) => {
    await queue.withdraw(account, from, '')
    await records(account).update((batch) => batch.delete(followers, from))
  })

  /** The follow that an answer refers to. Fediverse servers do not reliably echo its id. */
  async function answered(batch: RecordBatch, from: string, id: string | undefined) {
    const current = await batch.get(following, from)
    return !isDid(from) || current?.follow === id ? current : undefined
  }

  delivery.on(acceptMessage, async ({ account, from, time, body }) => {
    const accepted = await records(account).update(async (batch) => {
      const current = await answered(batch, from, body.follow)
      if (current?.state === 'pending' || current?.byInvite) {
        batch.put(following, from, { follow: current.follow, state: 'accepted' })
        keepStatement(batch, 'follower', from, body.proof)
      }
      return current
    })
    if (!accepted) return
    if (body.profile) await directory.remember(account, from, body.profile)
    if (!accepted.byInvite) await notifications.notify(account, { kind: 'follow-accepted', from, written: time })
  })

  delivery.on(rejectMessage, ({ account, from, body }) =>
    records(account).update(async (batch) => {
      if (await answered(batch, from, body.follow)) batch.delete(following, from)
    }),
  )

  delivery.on(blockMessage, async ({ account, from, body }) => {
    if (!body.active) return
    await queue.withdraw(account, from, '')
    await records(account).update((batch) => {
      batch.delete(following, from)
      batch.delete(followers, from)
    })
  })

  delivery.on(moveMessage, ({ account, from, body: { target } }) =>
    records(account).update(async (batch) => {
      // A VIVIM account keeps its DID when it moves, and nothing has checked a target that it names.
      if (isDid(from) || target === from || !(await batch.get(following, from))) return
      await follow(batch, account, target)
      await unfollow(batch, account, from)
      if (await batch.get(muted, from)) batch.put(muted, target, true)
    }),
  )

  return {
    follow,
    befriend,
    followInviter,
    cancelFollow,
    disownFollow,
    unfollow,
    removeFollower,
    isWaiting: async (account: Did, id: string): Promise<boolean> => (await queue.get(account, id, '')) !== undefined,
    onFollower: (listener: (typeof listeners)[number]): void => void listeners.push(listener),
  }
}
