/** An invite code can give a new account a profile, the operator as a friend, and one of the operator's circles. */
import type { ApiCall } from '../assistants/host.ts'
import { createCache } from '../base/cache/index.ts'
import type { ContextWith, Feature } from '../base/feature.ts'
import { type hosting, MAX_INVITE_CODES } from '../contract/api/hosting.ts'
import { ignoreErrors, VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import { decoded } from '../contract/method.ts'
import { withFreeHandle } from '../contract/social/free-handle.ts'
import type { Hosting, SignUp } from '../operations/hosting/hosting.ts'

export interface Newcomers extends Feature<Pick<typeof hosting, 'hosting.create-invite' | 'hosting.check-code'>> {
  /** Makes those who use this code friends of the operator, without a circle. */
  befriend(invite: string): Promise<void>
  /** Calls `listener` once a new account has been given what its code promises. */
  onJoined(listener: () => void): void
}
interface NewcomersDeps {
  hosting: Pick<Hosting, 'findInvite' | 'handlers' | 'onSignUp' | 'operator'>
  apiOf(account: Did): ApiCall
}

export function createNewcomers(
  context: ContextWith<'clock' | 'failed' | 'host' | 'storage'>,
  { hosting, apiOf }: NewcomersDeps,
): Newcomers {
  const { clock, host } = context
  const { operator } = hosting
  const call: ApiCall = (name, input) => apiOf(operator)(name, input)
  const listeners: (() => void)[] = []
  /** By the id of the code. */
  const plans = createCache<{ circle: string | null }>(context, {
    name: 'servers.invited',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: MAX_INVITE_CODES, bytes: Infinity }),
  })

  // In a cluster, another process may hold the operator's account, so all work on that account is a task.
  const ownCircleName = host.task('newcomers.circle', async (_, circle: string) => {
    const found = await call('circles.get', { circle }).catch(ignoreErrors('not-found'))
    return found?.role === 'owner' ? found.name : null
  })
  const readPlan = host.task('newcomers.read', async (_, invite: string) => (await plans.get(operator, invite)) ?? null)
  const savePlan = host.task('newcomers.save', async (_, [invite, circle]: [string, string | null]) => {
    await plans.put(operator, invite, { circle })
    return null
  })
  const createInviteLink = host.task('newcomers.invite', async (_, circle: string | null) => {
    // The circle may have been deleted since the code was made.
    const withCircle = circle
      ? await call('invites.create', { circle, earlierPosts: true }).catch(ignoreErrors('not-found'))
      : undefined
    return (withCircle ?? (await call('invites.create', {}))).link
  })

  async function welcome({ account, invite, name }: SignUp): Promise<void> {
    // An account that moves here gives no name, because it brings its own profile.
    if (name === undefined) return
    const plan = await readPlan(operator, invite)
    if (!plan) return
    const asMember = apiOf(account)
    await withFreeHandle(name, (handle) => asMember('profile.set', { name, handle }))
    await asMember('invites.accept', { text: await createInviteLink(operator, plan.circle) })
  }
  hosting.onSignUp(async (signUp) => {
    // The account exists whatever fails here, and an ordinary invite can still connect the two.
    await welcome(signUp).catch(context.failed('connecting a new person with the operator'))
    for (const listener of listeners) listener()
  })

  return {
    befriend: async (invite) => void (await savePlan(operator, [invite, null])),
    onJoined: (listener) => void listeners.push(listener),
    handlers: {
      async 'hosting.create-invite'({ circle, ...input }, caller) {
        if (circle !== undefined && (await ownCircleName(operator, circle)) === null)
          throw new VivimError('not-found', 'You own no such circle.')
        const created = decoded(await hosting.handlers['hosting.create-invite'](input, caller))
        if (circle !== undefined) await savePlan(operator, [created.id, circle])
        return created
      },
      async 'hosting.check-code'({ code }) {
        const { circle } = (await readPlan(operator, (await hosting.findInvite(code)).id)) ?? {}
        const name = circle ? await ownCircleName(operator, circle) : null
        return name === null ? {} : { circle: { name } }
      },
    },
  }
}
