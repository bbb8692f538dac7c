/** Tells a circle's owner that someone has joined, left or declined. */
import type { Notifications } from '../notifications/index.ts'
import { type Command, findMember, type StoredCircle } from './rules.ts'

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
