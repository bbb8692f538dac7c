import { VivimError } from '../../contract/errors.ts'
import { findInvite } from '../../contract/social/invite-text.ts'
import { readShortInvite, type ShortInvite } from '../../network/delivery/index.ts'

/** `short` is undefined for a long link. Errors: `invite-missing`, `invite-incomplete`, `invite-damaged`. */
export function readInvite(text: string): { link: string; short: ShortInvite | undefined } {
  const found = findInvite(text)
  if (!found) throw new VivimError('invite-missing')
  return { link: found.link, short: readShortInvite(found) }
}
