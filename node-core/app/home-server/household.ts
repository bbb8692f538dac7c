/** The other people on a home server. A code from the owner's computer gives an account, the owner as a friend, and a circle. */
import type { ApiCall } from '../../assistants/host.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { HouseholdMember, PersonCode } from '../../contract/api/servers.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Newcomers } from '../newcomers.ts'

const CODE_MS = DAY
/** The report names this many people. */
const MAX_LISTED = 50

interface HouseholdDeps {
  owner: Did
  apiOf(account: Did): ApiCall
  newcomers: Pick<Newcomers, 'befriend'>
  /** The people as a server last reported them. */
  reported(): Promise<HouseholdMember[]>
}
export interface Household {
  /** `lastBackup` is when the newest backup was made. */
  list(lastBackup: number | null): Promise<HouseholdMember[]>
  /** Error: `not-found` unless the circle is the owner's. */
  invite(circle: string | undefined): Promise<PersonCode>
}

export function createHousehold(context: ContextWith<'clock'>, { owner, apiOf, newcomers, reported }: HouseholdDeps): Household {
  const { clock } = context
  const call: ApiCall = (name, input) => apiOf(owner)(name, input)

  return {
    async list(lastBackup) {
      const { items } = await call('hosting.accounts', { limit: MAX_LISTED })
      const others = items.filter(({ role, state }) => role === 'user' && state !== 'deleting')
      return await Promise.all(
        others.map(async ({ did, note, state, created }) => {
          // A locked account's profile cannot be read.
          const { profile } = (await apiOf(did)('profile.get', {}).catch(ignoreErrors())) ?? {}
          const known = profile ? undefined : (await reported()).find(({ id }) => id === did)?.name
          return {
            id: did,
            name: profile?.name || profile?.username || known || note,
            ...(state === 'locked' && { locked: true as const }),
            ...(state !== 'locked' && created > (lastBackup ?? 0) && { notBackedUp: true as const }),
          }
        }),
      )
    },
    async invite(circle) {
      const { id, code, expires } = await call('hosting.create-invite', { circle, quota: null, expires: clock.now() + CODE_MS })
      if (circle === undefined) await newcomers.befriend(id)
      return { code, expires }
    },
  }
}
