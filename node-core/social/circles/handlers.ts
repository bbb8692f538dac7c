/** Handlers for `contract/api/social/circles.ts`. */

import { createOnce } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { RecordBatch, RecordReader } from '../../base/records/index.ts'
import type { Circle, CircleDetail, circles as methods } from '../../contract/api/social/circles.ts'
import { DEFAULT_ROTATE_DAYS } from '../../contract/api/social/circles.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Handlers, Input } from '../../contract/method.ts'
import { takesPrivate } from '../../contract/social/actor-kind.ts'
import { isPhoneFriend } from '../../contract/social/phone-friend.ts'
import { circleRoles, rolePermissions } from '../../contract/social/policy.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { People } from '../people/index.ts'
import { deleteCircle } from './deletion.ts'
import type { Joining } from './joining.ts'
import { circleCommand, joinStatement } from './messages.ts'
import { type Offers, pageThrough } from './offers.ts'
import type { Owner } from './owner.ts'
import { addPhoneMember, phoneMembersOf, removePhoneMember } from './phone-members.ts'
import { invitedCountOf, openLinksOf } from './roster.ts'
import { activeMembers, applyCommand, can, findMember, type MemberCommand, type StoredCircle } from './rules.ts'
import {
  type CirclesDeps,
  circleIdOf,
  circleScope,
  forgetCircle,
  formerCircles,
  grantName,
  grantPosts,
  type Invitation,
  invitations,
  joinedCircle,
  joinedCircles,
  ownedCircle,
  postGrants,
} from './store.ts'
import { sendToOwner, waitingIn } from './waiting.ts'

type Settings = StoredCircle['settings']
const defaults: Settings = {
  name: '',
  description: '',
  visibility: 'secret',
  history: false,
  anonymous: false,
  rotateDays: DEFAULT_ROTATE_DAYS,
  version: 0,
}

interface HandlerDeps extends CirclesDeps {
  owner: Owner
  joining: Joining
  offers: Offers<Invitation>
  changed(account: Did): Promise<void>
}

/** Resolves a person who can receive encrypted content. Error: `bad-request` for other Fediverse accounts. */
export async function resolveVivimAccount(people: People, account: Did, who: string, { orPhone = false } = {}): Promise<Did> {
  const id = await people.resolve(account, who)
  if (orPhone && takesPrivate(id)) return id
  if (!isDid(id))
    throw new VivimError('bad-request', 'That person has no VIVIM account. They can receive public posts and links.')
  return id
}

async function editedSettings(
  records: RecordReader,
  account: Did,
  old: Settings,
  given: Omit<Input<(typeof methods)['circles.edit']>, 'circle'>,
): Promise<Settings> {
  const { name = old.name, description = old.description, visibility = old.visibility } = given
  const { history = old.history, anonymous = old.anonymous, rotateDays = old.rotateDays } = given
  if (
    name !== old.name &&
    (await joinedCircles(records, account)).some((one) => one.owner === account && one.settings.name === name)
  )
    throw new VivimError('already-there', 'You have a circle with that name.')
  return { name, description, visibility, history, anonymous, rotateDays, version: old.version + 1 }
}

export function circleHandlers(
  context: ContextWith<'clock' | 'random' | 'records' | 'storage'>,
  { delivery, people, owner, offers, joining, changed, membership, notifications, reconcile }: HandlerDeps,
): Handlers<typeof methods> {
  const once = createOnce(context, 'circles.retry-key')

  async function find(account: Did, id: string): Promise<StoredCircle | Invitation> {
    const found = (await joinedCircle(context.records(account), account, id)) ?? (await offers.get(account, id))
    if (!found) throw new VivimError('not-found')
    return found
  }

  async function summary(account: Did, found: StoredCircle | Invitation): Promise<Circle> {
    if ('from' in found) {
      const { id, settings, role, memberCount } = found
      const state = found.accepted ? 'joining' : 'invited'
      return {
        id,
        ...settings,
        owner: await people.person(account, found.from),
        state,
        role,
        can: [],
        memberCount,
        invitedCount: 0,
        confirmed: false,
        epoch: 0,
        rotated: null,
      }
    }
    const { version: _version, ...settings } = found.settings
    const role = findMember(found, account)?.role ?? 'viewer'
    const confirmed = can(findMember(found, account), 'view')
    const self = confirmed ? 0 : 1
    return {
      id: found.id,
      ...settings,
      owner: await people.person(account, found.owner),
      state: 'active',
      role,
      can: rolePermissions[role].filter((action) => confirmed || rolePermissions.member.includes(action)),
      confirmed,
      memberCount: activeMembers(found.members).length + self + (await phoneMembersOf(context.records(account), found.id)).size,
      invitedCount: Math.max(0, invitedCountOf(found, context.clock.now()) - self),
      epoch: found.epoch.number,
      rotated: found.epoch.created,
    }
  }

  async function detail(account: Did, circle: string): Promise<CircleDetail> {
    const found = await find(account, circle)
    const members: CircleDetail['members'] = []
    const waiting: CircleDetail['waiting'] = []
    if ('members' in found) {
      for (const { id, role, state } of found.members)
        if (state !== 'removed')
          members.push({ person: await people.person(account, id), role, state: id === account ? 'active' : state })
      for (const id of (await phoneMembersOf(context.records(account), circle)).keys())
        members.push({ person: await people.person(account, id), role: 'member', state: 'active' })
      for (const { by, command } of await waitingIn(context.records(account), found)) {
        const { who, ...change } = command
        waiting.push({ ...change, person: await people.person(account, who), by: await people.person(account, by) })
      }
    }
    members.sort(
      (a, b) => circleRoles.indexOf(a.role) - circleRoles.indexOf(b.role) || a.person.name.localeCompare(b.person.name),
    )
    const openLinks = 'members' in found ? openLinksOf(found, context.clock.now()).length : 0
    return {
      ...(await summary(account, found)),
      notifications: (await notifications.levels(account)).get(circle) ?? 'all',
      members,
      waiting,
      openLinks,
      ...('members' in found && found.members.some(({ state }) => state === 'removed') && { hasFormerMembers: true }),
    }
  }

  /** Members are matched locally first, so that one whose node is gone can still be removed. */
  async function identify(account: Did, circle: StoredCircle, who: string): Promise<Did> {
    const handle = who.replace(/^@/, '').toLowerCase()
    if (handle.includes('@'))
      for (const { id, state } of circle.members)
        if (state !== 'removed' && (await people.person(account, id)).handle.toLowerCase() === handle) return id
    return findMember(circle, who)?.id ?? resolveVivimAccount(people, account, who, { orPhone: true })
  }

  /** An admin's invitation starts no epoch until the owner applies it, so the admin's own posts meanwhile need a grant too. */
  async function grantOnInviting(
    batch: RecordBatch,
    account: Did,
    circle: StoredCircle,
    who: Did,
    earlierPosts: boolean | undefined,
  ): Promise<void> {
    const name = grantName(circle.id, who)
    if (earlierPosts === undefined && findMember(circle, who)?.state === 'invited') return
    if (earlierPosts || circle.owner !== account) grantPosts(batch, circle, who, earlierPosts ? 0 : context.clock.now())
    else if (await batch.get(postGrants, name)) batch.delete(postGrants, name)
  }

  async function manage(
    account: Did,
    id: string,
    who: string,
    commandFor: (who: Did) => MemberCommand,
    earlierPosts?: boolean,
  ): Promise<CircleDetail> {
    const circle = await find(account, id)
    if ('from' in circle) throw new VivimError('forbidden', 'You have not joined this circle.')
    const records = context.records(account)
    const command = commandFor(await identify(account, circle, who))
    if (command.action === 'invite' && command.who === account) throw new VivimError('bad-request', 'That is your own account.')
    if (isPhoneFriend(command.who)) {
      if (command.action === 'assign') throw new VivimError('bad-request', 'A friend on Delta Chat has no role in a circle.')
      const member = { circle: id, who: command.who, since: earlierPosts ? 0 : context.clock.now() }
      await records.update((batch) =>
        command.action === 'invite' ? addPhoneMember(batch, member) : removePhoneMember(batch, command.who, id),
      )
      await changed(account)
      return detail(account, id)
    }
    const isChange = applyCommand(circle, account, command) !== undefined
    if (command.action === 'invite')
      await records.update((batch) => grantOnInviting(batch, account, circle, command.who, earlierPosts))
    if (circle.owner === account) await owner.execute(account, id, account, command)
    else if (isChange) {
      await records.update((batch) => sendToOwner({ delivery, people }, batch, account, circle, command))
      await changed(account)
    }
    return detail(account, id)
  }

  return {
    async 'circles.list'({ member, cursor, limit }, { account }) {
      const joined = await joinedCircles(context.records(account), account)
      joined.sort((a, b) => a.settings.name.localeCompare(b.settings.name))
      const invited = (await offers.all(account)).filter(({ id }) => !joined.some((circle) => circle.id === id))
      const common = joined.filter(({ members }) => activeMembers(members).some(({ id }) => id === member))
      const { items, next } = pageThrough(member ? common : [...joined, ...invited], cursor, limit)
      return { items: await Promise.all(items.map((item) => summary(account, item))), next }
    },
    'circles.get': ({ circle }, { account }) => detail(account, circle),
    'circles.create': ({ key, ...given }, { account }) =>
      once(account, key, {
        input: given,
        async create(made) {
          await people.requireProfile(account)
          const nonce = toBase32(context.random(16))
          const id = circleIdOf(account, nonce)
          await membership.markCurrent(account, id)
          await context.records(account).update(async (batch) => {
            const settings = await editedSettings(batch, account, defaults, given)
            const self = { id: account, role: 'owner', state: 'active', version: 1, since: 1 } as const
            await owner.rotate(batch, { id, nonce, owner: account, settings, members: [self] })
          })
          await made(id)
          return detail(account, id)
        },
        find: (id) => detail(account, id),
      }),
    async 'circles.edit'({ circle: id, ...given }, { account }) {
      await context.records(account).update(async (batch) => {
        const circle = await ownedCircle(batch, account, id)
        await owner.rotate(batch, { ...circle, settings: await editedSettings(batch, account, circle.settings, given) })
      })
      await changed(account)
      return detail(account, id)
    },
    async 'circles.rotate'({ circle }, { account }) {
      await context.records(account).update(async (batch) => owner.rotate(batch, await ownedCircle(batch, account, circle)))
      return detail(account, circle)
    },
    async 'circles.set-notifications'({ circle, level }, { account }) {
      await find(account, circle)
      await notifications.setLevel(account, circle, level)
      return await detail(account, circle)
    },
    async 'circles.delete'({ circle }, { account }) {
      await context
        .records(account)
        .update(async (batch) => deleteCircle({ delivery }, batch, await ownedCircle(batch, account, circle)))
      reconcile.forgetScope(account, circleScope(circle))
      await changed(account)
      return {}
    },
    'circles.invite': ({ circle, who, role, earlierPosts }, { account }) =>
      manage(account, circle, who, (id) => ({ action: 'invite', who: id, role }), earlierPosts),
    'circles.set-role': ({ circle, who, role }, { account }) =>
      manage(account, circle, who, (id) => ({ action: 'assign', who: id, role })),
    'circles.remove': ({ circle, who }, { account }) => manage(account, circle, who, (id) => ({ action: 'remove', who: id })),
    async 'circles.accept'({ circle }, { account }) {
      await context.records(account).update(async (batch) => {
        const found = await find(account, circle)
        if (!('from' in found)) return
        batch.put(invitations, circle, { ...found, accepted: true })
        const proof = await delivery.sign(account, joinStatement, { circle })
        const signedProfile = await people.signedProfiles.own(account)
        delivery.send(batch, account, circleCommand, { circle, command: { action: 'accept' }, proof, signedProfile }, [
          found.from,
        ])
      })
      await joining.applyAccepted(account)
      return detail(account, circle)
    },
    async 'circles.leave'({ circle }, { account }) {
      const found = await find(account, circle)
      const command = { action: 'leave' } as const
      if ('members' in found) applyCommand(found, account, command)
      await context.records(account).update(async (batch) => {
        const to = 'from' in found ? found.from : found.owner
        delivery.send(batch, account, circleCommand, { circle, command }, [to])
        await forgetCircle(batch, circle)
        batch.put(formerCircles, circle, to)
      })
      await offers.delete(account, circle)
      await joining.discard(account, circle)
      delivery.unpark(account, circleScope(circle))
      reconcile.forgetScope(account, circleScope(circle))
      await changed(account)
      return {}
    },
  }
}
