/**
 * The keys that a computer had in a chat before another became the home node. Members use them until they hear of the switch,
 * so they are kept for a while. They never leave this computer, and never encrypt anything again.
 */
import { emptySession, type Session } from './sessions.ts'

/** An older envelope is refused. */
export const FORMER_KEYS_MS = 30 * 86_400_000
const MAX_FORMER = 4

/** The session that follows `stored` once its keys are no longer the account's current ones. */
export function retire(stored: Session, now: number): Session {
  const { group, asked, former = [] } = stored
  if (!group && !asked) return stored
  const keyPackages = asked ? [{ keyPackage: asked.keyPackage, secrets: asked.secrets }, ...(asked.earlier ?? [])] : []
  return { ...emptySession(), former: [{ group, keyPackages, retired: now }, ...former].slice(0, MAX_FORMER) }
}

export function withoutExpired(session: Session, now: number): Session {
  const former = session.former?.filter(({ retired }) => Math.abs(now - retired) < FORMER_KEYS_MS)
  return former && former.length !== session.former?.length ? { ...session, former } : session
}
