import type { Did } from '../../contract/ids.ts'
import type { Circles } from '../circles/index.ts'
import type { People } from '../people/index.ts'

export interface AcquaintanceDeps {
  people: People
  circles: Circles
  /** True for a direct chat that the account started or accepted. */
  hasChatWith(account: Did, peer: Did): Promise<boolean>
}

/** Whether the account has chosen to deal with `who`: by following them, in a chat, or in a circle. */
export const isAcquaintance = async (
  { people, circles, hasChatWith }: AcquaintanceDeps,
  account: Did,
  who: Did,
): Promise<boolean> =>
  (await people.isTrusted(account, who)) ||
  (await hasChatWith(account, who)) ||
  (await circles.rosters(account)).some(({ members }) => members.has(who))
