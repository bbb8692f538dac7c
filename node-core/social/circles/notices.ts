/** Tells a circle's owner who has joined, left, declined or been removed, and a member of their new role. */
import type { Did } from '../../contract/ids.ts'
import type { Notifications } from '../notifications/index.ts'
import { type Command, findMember, type StoredCircle } from './rules.ts'
import type { CirclesDeps } from './store.ts'

const kinds = ['circle-joined', 'circle-left', 'circle-declined'] as const

/** `before` is the circle without the command. A person's latest answer replaces their earlier ones. */
export async function notifyOfAnswer(
  notifications: Notifications,
  before: StoredCircle,
  from: string,
  { action }: Command,
): Promise<void> {
  const state = findMember(before, from)?.state
  if (action !== 'accept' && (action !== 'leave' || state === 'removed')) return
  const kind = action === 'accept' ? 'circle-joined' : state === 'active' ? 'circle-left' : 'circle-declined'
  const { owner, id: subject, settings } = before
  const isRepeat = action === 'accept' && state === 'active'
  for (const earlier of isRepeat ? [] : kinds) await notifications.retract(owner, { kind: earlier, from, subject })
  await notifications.notify(owner, { kind, from, subject, text: settings.name })
}

/** Tells the owner that a moderator has removed someone. `before` is the circle without the command. */
export async function notifyOfRemoval(
  { notifications, people }: Pick<CirclesDeps, 'notifications' | 'people'>,
  before: StoredCircle,
  from: string,
  command: Command,
): Promise<void> {
  const target = command.action === 'remove' ? findMember(before, command.who) : undefined
  const { id, owner, settings } = before
  if (!target || target.state === 'removed' || from === owner) return
  await notifications.notify(owner, {
    kind: 'circle-member-removed',
    from,
    subject: id,
    circle: { id, name: settings.name },
    key: `${target.id} ${target.version}`,
    text: (await people.person(owner, target.id)).name,
  })
}

export async function notifyOfRole(
  notifications: Notifications,
  account: Did,
  before: StoredCircle | undefined,
  after: StoredCircle | undefined,
): Promise<void> {
  const [was, is] = [before, after].map((circle) => circle && findMember(circle, account))
  if (!after || was?.state !== 'active' || is?.state !== 'active' || was.role === is.role) return
  const { id, owner, settings } = after
  const about = { subject: id, circle: { id, name: settings.name }, key: String(is.version) }
  await notifications.notify(account, { kind: 'circle-role', from: is.by ?? owner, ...about, text: is.role })
}
