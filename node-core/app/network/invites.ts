/** Wires up invites and their public page. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { circles as circleMethods } from '../../contract/api/social/circles.ts'
import type { Did } from '../../contract/ids.ts'
import type { Hosting } from '../../operations/hosting/hosting.ts'
import { invitePageRoute } from '../../social/federation/pages/invite.ts'
import type { InvitesDeps } from '../../social/invites/deps.ts'
import { createInvites } from '../../social/invites/invites.ts'

interface Deps extends Omit<InvitesDeps, 'acceptCircle' | 'declineCircle'> {
  circles: InvitesDeps['circles'] & Feature<Pick<typeof circleMethods, 'circles.accept' | 'circles.leave'>>
  hosting: Pick<Hosting, 'isActive'>
}

export function createInvitesFeature(
  context: ContextWith<'accounts' | 'after' | 'clock' | 'config' | 'onCommit' | 'random' | 'records' | 'scheduler'>,
  { hosting, ...deps }: Deps,
): ReturnType<typeof createInvites> {
  const { circles, people, delivery } = deps
  const callBy = (account: Did) => ({ account, caller: 'local' as const, capabilities: [], signal: context.scheduler.signal })
  const acceptCircle = (account: Did, circle: string) => circles.handlers['circles.accept']({ circle }, callBy(account))
  const declineCircle = (account: Did, circle: string) => circles.handlers['circles.leave']({ circle }, callBy(account))
  async function nameOf(handle: string): Promise<string | undefined> {
    const account = await people.accountByHandle(handle)
    const profile = account && (await hosting.isActive(account)) ? await people.profileOf(account) : undefined
    return profile && ((delivery.profileUrl() && profile.name) || profile.handle)
  }
  return {
    ...createInvites(context, { ...deps, acceptCircle, declineCircle }),
    routes: invitePageRoute(delivery.publicUrl, nameOf, context.config.siteUrl),
  }
}
