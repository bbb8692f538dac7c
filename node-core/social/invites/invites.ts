/** Assembles invites. See docs/reference/invites.md. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { inviteLinks } from '../../contract/api/social/delivery.ts'
import type { invites } from '../../contract/api/social/invites.ts'
import { acceptInvites } from './accepted.ts'
import { createInviteMail } from './by-mail.ts'
import type { InvitesDeps } from './deps.ts'
import { issueInvites } from './issued.ts'

export function createInvites(
  context: ContextWith<'accounts' | 'after' | 'clock' | 'config' | 'onCommit' | 'random' | 'records' | 'scheduler'>,
  deps: InvitesDeps,
): Feature<typeof invites & typeof inviteLinks> {
  const issued = issueInvites(context, deps)
  const { handlers, tasks } = acceptInvites(context, deps, createInviteMail(context, deps, issued.redeem))
  return { tasks, handlers: { ...handlers, ...issued.handlers } }
}
