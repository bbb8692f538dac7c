/** Handlers for `contract/api/social/circles.ts`. */

import type { ContextWith } from '../../base/feature.ts'
import type { RecordReader } from '../../base/records/index.ts'
import type { Circle, CircleDetail, circles as methods } from '../../contract/api/social/circles.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Handlers, Input } from '../../contract/method.ts'
import { circleRoles, rolePermissions } from '../../contract/social/policy.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { People } from '../people/index.ts'
import { circleCommand, circleRemoved, joinStatement } from './messages.ts'
import { type Offers, pageThrough } from './offers.ts'
import type { Owner } from './owner.ts'
import { activeMembers, applyCommand, type Command, can, findMember, type StoredCircle } from './rules.ts'
import {
  type CirclesDeps,
  circleIdOf,
  circleScope,
  forgetCircle,
  type Invitation,
  invitations,
  joinedCircle,
  joinedCircles,
  ownedCircle,
} from './store.ts'

type Settings = StoredCircle['settings']
const defaults: Settings = {
  name: '',
  description: '',
  visibility: 'secret',
  history: false,
  anonymous: false,
  rotateDays: 30,
  version: 0,
}

interface HandlerDeps extends CirclesDeps {
  owner: Owner
  offers: Offers<Invitation>
  changed(account: Did): Promise<void>
}

/** Resolves a person who can receive encrypted content. Error: `bad-request` for other Fediverse accounts. */
export async function resolveVivimAccount(people: People, account: Did, who: string): Promise<Did> {
  const id = await people.resolve(account, who)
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
  context: ContextWith<'random' | 'records'>,
  { delivery, people, owner, offers, changed, reconcile }: HandlerDeps,
): Handlers<typeof methods> {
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
        epoch: 0,
        rotated: null,
      }
    }
    const { version: _version, ...settings } = found.settings
    const role = findMember(found, account)?.role ?? 'viewer'
    return {
      id: found.id,
      ...settings,
      owner: await people.person(account, found.owner),
      state: 'active',
      role,
      can: [...rolePermissions[role]],
      memberCount: activeMembers(found.members).length,
      epoch: found.epoch.number,
      rotated: found.epoch.created,
    }
  }

  async function detail(account: Did, circle: string): Promise<CircleDetail> {
    const found = await find(account, circle)
    const members: CircleDetail['members'] = []
    if ('members' in found) {
      const seesInvited = can(findMember(found, account), 'remove')
      for (const { id, role, state } of found.members)
        if (state === 'active' || (state === 'invited' && seesInvited))
          members.push({ person: await people.person(account, id), role, state })
    }
    members.sort(
      (a, b) => circleRoles.indexOf(a.role) - circleRoles.indexOf(b.role) || a.person.name.localeCompare(b.person.name),
    )
    return { ...(await summary(account, found)), members }
  }

  /** Members are matched locally first, so that one whose node is gone can still be removed. */
  async function identify(account: Did, circle: StoredCircle, who: string): Promise<Did> {
    const handle = who.replace(/^@/, '').toLowerCase()
    if (handle.includes('@'))
      for (const { id, state } of circle.members)
        if (state !== 'removed' && (await people.person(account, id)).handle.toLowerCase() === handle) return id
    return findMember(circle, who)?.id ?? resolveVivimAccount(people, account, who)
  }

  async function manage(account: Did, id: string, who: string, commandFor: (who: Did) => Command): Promise<CircleDetail> {
    const circle = await find(account, id)
    if ('from' in circle) throw new VivimError('forbidden', 'You have not joined this circle.')
    const target = await identify(account, circle, who)
    const command = commandFor(target)
    if (circle.owner === account) await owner.execute(account, id, account, command)
    else if (applyCommand(circle, account, command)) {
      const contact = command.action === 'invite' ? await delivery.contact(account, target) : undefined
      const body = { circle: id, command, ...(contact && { card: contact.bytes }) }
      await context.records(account).update((batch) => delivery.send(batch, account, circleCommand, body, [circle.owner]))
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
    async 'circles.create'(given, { account }) {
      await people.requireProfile(account)
      const nonce = toBase32(context.random(16))
      const id = circleIdOf(account, nonce)
      await reconcile.exemptFromHold(account, id)
      await context.records(account).update(async (batch) => {
        const settings = await editedSettings(batch, account, defaults, given)
        const self = { id: account, role: 'owner', state: 'active', version: 1, since: 1 } as const
        await owner.rotate(batch, { id, nonce, owner: account, settings, members: [self] })
      })
      return detail(account, id)
    },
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
    async 'circles.delete'({ circle }, { account }) {
      await context.records(account).update(async (batch) => {
        const { nonce, members } = await ownedCircle(batch, account, circle)
        const to = members.filter(({ id, state }) => id !== account && state !== 'removed').map(({ id }) => id)
        if (to.length > 0) delivery.send(batch, account, circleRemoved, { nonce, version: Number.MAX_SAFE_INTEGER }, to)
        await forgetCircle(batch, circle)
      })
      reconcile.forgetScope(account, circleScope(circle))
      await changed(account)
      return {}
    },
    'circles.invite': ({ circle, who, role }, { account }) =>
      manage(account, circle, who, (id) => ({ action: 'invite', who: id, role })),
    'circles.set-role': ({ circle, who, role }, { account }) =>
      manage(account, circle, who, (id) => ({ action: 'assign', who: id, role })),
    'circles.remove': ({ circle, who }, { account }) => manage(account, circle, who, (id) => ({ action: 'remove', who: id })),
    async 'circles.accept'({ circle }, { account }) {
      await context.records(account).update(async (batch) => {
        const found = await find(account, circle)
        if (!('from' in found)) return
        batch.put(invitations, circle, { ...found, accepted: true })
        const proof = await delivery.sign(account, joinStatement, { circle })
        delivery.send(batch, account, circleCommand, { circle, command: { action: 'accept' }, proof }, [found.from])
      })
      return detail(account, circle)
    },
    async 'circles.leave'({ circle }, { account }) {
      const found = await find(account, circle)
      const command = { action: 'leave' } as const
      if ('members' in found) applyCommand(found, account, command)
      await context.records(account).update(async (batch) => {
        delivery.send(batch, account, circleCommand, { circle, command }, ['from' in found ? found.from : found.owner])
        await forgetCircle(batch, circle)
      })
      await offers.delete(account, circle)
      reconcile.forgetScope(account, circleScope(circle))
      await changed(account)
      return {}
    },
  }
}
