/** Every invite goes to one dialog, which asks before it accepts. */
import { findInvite } from '../../node-core/contract/social/invite-text.ts'

export const inviteListeners = new Set<(link: string) => void>()

/** False if `text` holds no invite. */
export function openInvite(text: string): boolean {
  const link = findInvite(text)?.link
  if (!link) return false
  for (const listener of inviteListeners) listener(link)
  return inviteListeners.size > 0
}
