/** Assembles invites. See docs/reference/invites.md. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { inviteLinks } from '../../contract/api/social/delivery.ts'
import type { invites } from '../../contract/api/social/invites.ts'
import { acceptInvites } from './accepted.ts'
import { createInviteMail } from './by-mail.ts'
import type { InvitesDeps } from './deps.ts'
import { issueInvites } from './issued.ts'
import type { Invites, PrekeySource, ShareListener } from './types.ts'

export function createInvites(
  context: ContextWith<'accounts' | 'after' | 'clock' | 'config' | 'onCommit' | 'random' | 'records' | 'scheduler'>,
  deps: InvitesDeps,
): Feature<typeof invites & typeof inviteLinks> & Invites {
  const shareListeners: ShareListener[] = []
  const prekeySources: PrekeySource[] = []
  const { redeem, ...issued } = issueInvites(context, deps, shareListeners)
  const accepted = acceptInvites(context, deps, createInviteMail(context, deps, redeem, prekeySources), shareListeners)
  return {
    ...issued,
    ...accepted,
    handlers: { ...accepted.handlers, ...issued.handlers },
    onShare: (listener) => void shareListeners.push(listener),
    addPrekeys: (source) => void prekeySources.push(source),
  }
}
