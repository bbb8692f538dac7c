/**
 * The keys that a computer had in a chat before another became the home node. Members use them until they hear of the switch,
 * so they are kept for a while. They never encrypt anything again.
 */

import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import type { Copied, FormerKeys } from './sessions.ts'
import { emptySession, type Session } from './sessions.ts'

/** How long former and copied keys are kept. An older envelope is refused anyway. */
export const FORMER_KEYS_MS = 30 * DAY
const MAX_FORMER = 4

type Computers = readonly { device: Did }[]

/** Whether a computer that may have a copy of the keys is gone. The keys must then be replaced. */
export const areExposed = (copied: Copied | undefined, computers: Computers): boolean =>
  copied?.to.some((device) => !computers.some((one) => one.device === device)) ?? false

/** Whether one of the computers has no copy of the keys, or one that is half way to its expiry. */
export const areOutdated = (copied: Copied | undefined, computers: Computers, now?: number): boolean =>
  computers.some(
    ({ device }) => !copied?.to.includes(device) || Math.abs((now ?? copied.time) - copied.time) > FORMER_KEYS_MS / 2,
  )

export const copiedTo = (computers: Computers, time: number): Copied => ({ to: computers.map(({ device }) => device), time })

export const keyPackagesOf = ({ asked }: Session): FormerKeys['keyPackages'] =>
  asked ? [{ keyPackage: asked.keyPackage, secrets: asked.secrets }, ...(asked.earlier ?? [])] : []

/** The session that follows `stored` once its keys are no longer the account's current ones. */
export function retire(stored: Session, now: number): Session {
  const { group, asked, former = [] } = stored
  if (!group && !asked) return stored
  const keyPackages = keyPackagesOf(stored)
  return { ...emptySession(), former: [{ group, keyPackages, retired: now }, ...former].slice(0, MAX_FORMER) }
}

export function withoutExpired(session: Session, now: number): Session {
  const former = session.former?.filter(({ retired }) => Math.abs(now - retired) < FORMER_KEYS_MS)
  return former && former.length !== session.former?.length ? { ...session, former } : session
}
