/** The inviter's side: links, and the one-time invites that were handed out. Only a hash of each secret is stored. */

import { hash } from 'node:crypto'
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { type Collection, defineCollection } from '../../base/records/index.ts'
import { time } from '../../contract/api/fields.ts'
import type { inviteLinks } from '../../contract/api/social/delivery.ts'
import type { FriendInvite, invites } from '../../contract/api/social/invites.ts'
import { DAY, LATEST_ANSWER_MS, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { closedPosts } from '../../contract/scope.ts'
import { siteInviteLink } from '../../contract/site.ts'
import { isPhoneFriend } from '../../contract/social/phone-friend.ts'
import { SECRET_BYTES, type ShortInvite, shortLink } from '../../network/delivery/index.ts'
import { reachOf } from '../../network/p2p/index.ts'
import { welcomeFor } from './catch-up.ts'
import { type InvitesDeps, KEEP_MS } from './deps.ts'
import { createLateRequests, namesOf } from './late-requests.ts'
import { type Redeem, redeemRequest } from './messages.ts'
import { readInvite } from './read-invite.ts'
import type { Invites, PhoneLinks, ShareListener } from './types.ts'

const MAX_INVITES = 500
const SIGN_UP = { waitMs: 20_000, pollMs: 200 }
const schema = z.object({
  created: time,
  expires: time,
  circle: z.string().nullable(),
  /** The share that the invite leads to. With a circle, the person gets it as a member. */
  share: z.string().optional(),
  usedBy: z.string().nullable(),
  revoked: z.boolean(),
  /** Whether the person who used it has been followed and invited to the circle. */
  welcomed: z.boolean(),
})
type Issued = z.infer<typeof schema>
const issued: Collection<Issued> = defineCollection<Issued>({
  name: 'invites.issued',
  source: 'none',
  subject: { account: 'any', shares: 'any' },
  schema,
  sort: ({ created }) => created,
  merge: (older, newer) => (older.usedBy || (older.revoked && !newer.usedBy) ? older : newer),
  async repeated(batch, id, { revoked }) {
    const restored = await batch.get(issued, id)
    if (revoked && restored && !restored.revoked && !restored.usedBy) batch.put(issued, id, { ...restored, revoked })
    return undefined
  },
})
/** A phone has asked with the invite, but has not sent its key yet. */
const isPhoneJoining = ({ usedBy, welcomed }: Issued): boolean => isPhoneFriend(usedBy ?? '') && !welcomed
export const inviteIdOf = (secret: Uint8Array): string => hash('sha256', secret).slice(0, 24)

export function issueInvites(
  { after, records, clock, random, config: { siteUrl } }: ContextWith<'after' | 'clock' | 'config' | 'random' | 'records'>,
  deps: InvitesDeps,
  shareListeners: readonly ShareListener[],
) {
  const { delivery, people, circles, host, mail, notifications } = deps
  const askUser = createLateRequests({ clock, records }, deps, shareListeners)
  const phoneLinks: PhoneLinks[] = []
  const stateOf = ({ usedBy, revoked, expires }: Issued, at = clock.now()): FriendInvite['state'] =>
    usedBy ? 'used' : revoked ? 'revoked' : expires <= at ? 'expired' : 'open'
  const failureOf = ({ usedBy, revoked }: Issued) => (usedBy ? 'invite-used' : revoked ? 'invite-revoked' : 'invite-expired')
  async function isShareRevoked(account: Did, invite: Issued | undefined): Promise<boolean> {
    for (const listener of shareListeners) if (invite?.share && (await listener.isRevoked(account, invite.share))) return true
    return false
  }
  const view = async (account: Did, id: string, invite: Issued): Promise<FriendInvite> => ({
    id,
    state: stateOf(invite),
    share: invite.share,
    created: invite.created,
    expires: invite.expires,
    circle: invite.circle,
    usedBy: invite.usedBy && !isPhoneJoining(invite) ? await people.person(account, invite.usedBy) : null,
  })

  async function linkFor(account: Did, once?: ShortInvite['once'], circle?: string) {
    const { instance, urls, peers, relays, mail: mailboxes, prekey } = await delivery.card(account)
    const profile = await people.profileOf(account)
    const circuits = relays.filter((relay) => !relay.endsWith(host.id)).map((relay) => `${relay}/p2p-circuit`)
    // The project's site is preferred to the node's own page, because it also opens while the node is offline.
    const origin = siteUrl ? undefined : urls.find((url) => url.startsWith('https:'))
    const page = origin && profile && `${origin}/invite/${profile.handle}`
    // Another device knows only the home node's lasting addresses.
    const lasting = urls.length + relays.length > 0 || mailboxes ? 'internet' : 'none'
    const hasMailbox = mail.isReady(account) || (mailboxes !== undefined && mail.status(account).state === 'connecting')
    const here = hasMailbox ? 'internet' : reachOf(host, delivery.publicUrl())
    const reach = (await delivery.isHome(account)) ? here : lasting
    const link = shortLink(
      {
        account,
        instance,
        urls,
        peers: [...circuits, ...peers],
        handle: profile?.handle,
        circle,
        mail: mailboxes,
        once,
        prekey: once && mailboxes && prekey && prekey.until > clock.now() ? prekey.key : undefined,
      },
      page,
    )
    return {
      link: siteUrl ? siteInviteLink(siteUrl, link, profile ?? { handle: '' }) : link,
      reach,
      reachable: reach === 'internet',
    }
  }

  const redeem: Redeem = async (account, from, body, arrived) => {
    const id = inviteIdOf(body.secret)
    const known = await records(account).get(issued, id)
    if (known?.usedBy !== from && (await isShareRevoked(account, known))) return { error: 'invite-revoked', isShareRevoked: true }
    const invite = await records(account).update(async (batch) => {
      const found = await batch.get(issued, id)
      if (!found || stateOf(found, arrived) !== 'open') return found
      batch.put(issued, id, { ...found, usedBy: from })
      return { ...found, usedBy: from }
    })
    if (!invite) return { error: 'invite-unknown', welcome: await welcomeFor(deps, account, from) }
    if (invite.usedBy !== from) {
      const mayAsk = body.ask && !invite.revoked && (arrived ?? clock.now()) < invite.expires + KEEP_MS
      const request = { id, circle: invite.circle, share: invite.share, profile: body.profile }
      return { error: failureOf(invite), ...(mayAsk && (await askUser(account, from, request))) }
    }
    let { circle } = invite
    // A second use must not undo a removal from the followers or the circle.
    if (!invite.welcomed) {
      await people.remember(account, from, body.profile)
      await people.befriend(account, from, { isInviter: true, hasAgreed: arrived !== undefined })
      if (circle) await records(account).update((batch) => people.signedProfiles.keep(batch, from, body.signedProfile))
      if (circle)
        await circles.admit(account, circle, from, id).catch(async (error: unknown) => {
          // The circle was deleted or is full, or the person is a member.
          if (!isVivimError(error, 'not-found', 'too-large', 'already-there')) throw error
          await circles.closeLink(account, id)
          circle = null
        })
      if (invite.share && !invite.circle) for (const listener of shareListeners) await listener.admit(account, invite.share, from)
      await notifications.notify(account, { kind: 'follow', from })
      await records(account).update((batch) => batch.put(issued, id, { ...invite, circle, welcomed: true }))
    }
    return { profile: await people.introduction(account), circle }
  }
  delivery.answer(redeemRequest, ({ account, from, body }) => redeem(account, from as Did, body))

  /** A link that is made during the first sign-up would name no mailbox. */
  async function waitForMailbox(account: Did): Promise<void> {
    for (let waited = 0; waited < SIGN_UP.waitMs; waited += SIGN_UP.pollMs) {
      if (mail.status(account).state !== 'connecting' || (await delivery.card(account)).mail) return
      await new Promise<void>((resolve) => after(SIGN_UP.pollMs, resolve))
    }
  }

  const create: Invites['create'] = async (account, { circle = null, days, earlierPosts, share, phone, language }) => {
    await people.requireProfile(account)
    if (circle && (await circles.roster(account, circle))?.members.get(account)?.role !== 'owner')
      throw new VivimError('not-found', 'You own no such circle.')
    await waitForMailbox(account)
    const [secret, created] = [random(SECRET_BYTES), clock.now()]
    const expires = Math.ceil((created + days * DAY) / MINUTE) * MINUTE
    const invite = { created, expires, circle, share, usedBy: null, revoked: false, welcomed: false }
    const link = await linkFor(account, { secret, expires }, circle ? (await circles.roster(account, circle))?.name : undefined)
    await records(account).update(async (batch) => {
      const all = await batch.all(issued)
      // Someone who used an invite may still ask for the reply, so those are forgotten early only to make room.
      const keepsUsed = all.length < MAX_INVITES
      const old = all.filter(({ value }) => value.expires + (value.usedBy && keepsUsed ? LATEST_ANSWER_MS : KEEP_MS) < created)
      if (all.length - old.length >= MAX_INVITES)
        throw new VivimError('too-large', `An account keeps up to ${MAX_INVITES} invites, until 30 days after they expire.`)
      for (const { key } of old) batch.delete(issued, key)
      batch.put(issued, inviteIdOf(secret), invite)
    })
    if (circle) await circles.openLink(account, circle, { id: inviteIdOf(secret), expires, earlierPosts })
    const forPhone = phone
      ? await phoneLinks[0]?.create(account, { id: inviteIdOf(secret), expires, earlierPosts, language })
      : {}
    return { ...(await view(account, inviteIdOf(secret), invite)), ...link, ...forPhone }
  }

  const forPhones: Pick<Invites, 'addPhoneLinks' | 'admitToShare' | 'phoneLinkOf' | 'spendByPhone' | 'termsOf'> = {
    addPhoneLinks: (links) => void phoneLinks.push(links),
    async admitToShare(account, share, who) {
      for (const listener of shareListeners) await listener.admit(account, share, who)
    },
    async phoneLinkOf(account, link) {
      const secret = readInvite(link).short?.once?.secret
      return secret && (await phoneLinks[0]?.find(account, inviteIdOf(secret)))
    },
    async termsOf(account, id) {
      const invite = await records(account).get(issued, id)
      if (!invite || invite.revoked || (await isShareRevoked(account, invite))) return undefined
      return { ...invite, names: await namesOf(deps, shareListeners, account, invite) }
    },
    async spendByPhone(account, id, { who, at, joinsAs }) {
      const known = await records(account).get(issued, id)
      if (!known?.usedBy && (await isShareRevoked(account, known))) return undefined
      const invite = await records(account).update(async (batch) => {
        const found = await batch.get(issued, id)
        if (!found || (stateOf(found, at) !== 'open' && found.usedBy !== who && found.usedBy !== joinsAs)) return undefined
        if (joinsAs || !found.usedBy) batch.put(issued, id, { ...found, usedBy: joinsAs ?? who, welcomed: joinsAs !== undefined })
        return found
      })
      if (invite?.circle && joinsAs) await circles.closeLink(account, id)
      return invite
    },
  }

  async function revoke(account: Did, id: string): Promise<FriendInvite> {
    const revoked = await records(account).update(async (batch) => {
      const invite = await batch.get(issued, id)
      if (!invite) throw new VivimError('not-found', 'There is no such invite.')
      if (invite.usedBy) throw new VivimError('invite-used')
      batch.put(issued, id, { ...invite, revoked: true })
      return { ...invite, revoked: true }
    })
    await circles.closeLink(account, id)
    return await view(account, id, revoked)
  }

  const revokeFor: Invites['revokeFor'] = async (account, share) => {
    for (const { key, value } of await records(account).all(issued))
      if (value.share === share && !value.usedBy && !value.revoked) await revoke(account, key).catch(ignoreErrors('invite-used'))
  }

  const findFor: Invites['findFor'] = async (account, share) => {
    const invite = (await records(account).all(issued)).find(({ value }) => value.share === share)?.value
    return invite && { state: isPhoneJoining(invite) ? 'open' : stateOf(invite), circle: invite.circle }
  }

  const shareOf: Invites['shareOf'] = async (account, link) => {
    const secret = readInvite(link).short?.once?.secret
    const invite = secret && (await records(account).get(issued, inviteIdOf(secret)))
    if (!invite) throw new VivimError('not-found', 'There is no such invite.')
    if (stateOf(invite) !== 'open') throw new VivimError(failureOf(invite))
    return invite.share
  }

  const handlers = {
    async 'delivery.invite'(_, { account }) {
      const link = await delivery.longInvite(account, (await people.profileOf(account))?.handle)
      const { link: shortLink, ...rest } = await linkFor(account)
      return { link, shortLink, ...rest }
    },
    'invites.create': (options, { account }) => create(account, options),
    async 'invites.list'(_, { account, scope }) {
      const closed = await closedPosts(scope)
      const all = (await records(account).all(issued))
        .filter(({ value }) => !closed.has(value.share ?? ''))
        .sort((a, b) => b.value.created - a.value.created)
      return { items: await Promise.all(all.map(({ key, value }) => view(account, key, value))), next: null }
    },
    'invites.revoke': ({ id }, { account }) => revoke(account, id),
  } satisfies Partial<Handlers<typeof invites & typeof inviteLinks>>
  return { handlers, redeem, create, findFor, revokeFor, shareOf, ...forPhones }
}
