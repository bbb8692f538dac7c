/** The other people on a home server. A code from the owner's computer gives an account, the owner as a friend, and a circle. */
import type { ApiCall } from '../../assistants/host.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { HouseholdMember, PersonCode } from '../../contract/api/servers.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { withFreeHandle } from '../../contract/social/free-handle.ts'
import type { Hosting, SignUp } from '../../operations/hosting/hosting.ts'

const CODE_MS = DAY
const MAX_OPEN_CODES = 30
/** The report names this many people. */
const MAX_LISTED = 50

interface HouseholdDeps {
  owner: Did
  apiOf(account: Did): ApiCall
  hosting: Pick<Hosting, 'onSignUp'>
  onJoined(): void
  /** The people as a server last reported them. */
  reported(): Promise<HouseholdMember[]>
}
export interface Household {
  /** `lastBackup` is when the newest backup was made. */
  list(lastBackup: number | null): Promise<HouseholdMember[]>
  /** Error: `not-found` unless the circle is the owner's. */
  invite(circle: string | undefined): Promise<PersonCode>
}

export function createHousehold(
  context: ContextWith<'clock' | 'failed' | 'storage'>,
  { owner, apiOf, hosting, onJoined, reported }: HouseholdDeps,
): Household {
  const { clock } = context
  const call: ApiCall = (name, input) => apiOf(owner)(name, input)
  /** By the id of the code. */
  const invited = createCache<{ circle: string | null }>(context, {
    name: 'servers.invited',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: MAX_OPEN_CODES, bytes: Infinity, age: 2 * CODE_MS }),
  })

  async function welcome({ account, invite, name }: SignUp): Promise<void> {
    const plan = await invited.get(owner, invite)
    if (!plan || name === undefined) return
    await invited.delete(owner, invite)
    const asMember = apiOf(account)
    await withFreeHandle(name, (handle) => asMember('profile.set', { name, handle }))
    // The circle may have been deleted since the code was made.
    const withCircle = plan.circle
      ? await call('invites.create', { circle: plan.circle, earlierPosts: true }).catch(ignoreErrors('not-found'))
      : undefined
    await asMember('invites.accept', { text: (withCircle ?? (await call('invites.create', {}))).link })
  }
  // The account exists whatever fails here, and an ordinary invite can still connect the two.
  hosting.onSignUp((signUp) => welcome(signUp).catch(context.failed('connecting a new person with the owner')).then(onJoined))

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
      if (circle !== undefined && (await call('circles.get', { circle })).role !== 'owner')
        throw new VivimError('not-found', 'You own no such circle.')
      const { id, code, expires } = await call('hosting.create-invite', { quota: null, expires: clock.now() + CODE_MS })
      await invited.put(owner, id, { circle: circle ?? null })
      return { code, expires }
    },
  }
}
