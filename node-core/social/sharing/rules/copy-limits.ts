/** A copy never has more readers or permissions than its original. Pure. */
import { hash } from 'node:crypto'
import { copyingActions, type Permissions, type Policy } from '../../../contract/social/policy.ts'
import type { PostContent } from '../../../contract/social/post.ts'
import { mapActions } from './policy.ts'
import type { StoredShare } from './share-record.ts'

const withoutCopying = (permissions: Permissions): Permissions =>
  mapActions((action) => permissions[action] && !copyingActions.includes(action))

/**
 * The readers' permissions. They must not learn who is excepted, so they could not keep a copy from that person, and may make none.
 * Anyone can read a public post anyway.
 */
export const readersPermissions = ({ public: isPublic, except, permissions }: Policy): Permissions =>
  except.length > 0 && !isPublic ? withoutCopying(permissions) : permissions

/** The permissions that someone else's post gives its whole circle. */
export interface OriginalTerms {
  circle: string
  /** Members who joined in a later epoch do not have it. */
  epoch: number
  permissions: Permissions
  expires: number | undefined
}

/** A share that holds a copy of `original`. It cannot be copied in turn, because the next copy would not know the original. */
export function withinOriginal(share: StoredShare, { circle, epoch, permissions, expires }: OriginalTerms): StoredShare {
  const { policy, epochs } = share
  return {
    ...share,
    holdsCopy: true,
    epochs: { ...epochs, [circle]: Math.min(epoch, epochs[circle] ?? epoch) },
    policy: {
      ...policy,
      permissions: withoutCopying(mapActions((action) => policy.permissions[action] && permissions[action])),
      expires: expires === undefined ? policy.expires : Math.min(expires, policy.expires ?? expires),
    },
  }
}

/** Identifies the text that was saved from a post. */
export interface CopiedText {
  units: number
  files: number
  hash: string
}

/** With `extent`, only that much counts, so a post that has merely grown gives the same result as before. */
export function copiedTextOf(
  { title, comment, warning, quote, units, attachments }: PostContent,
  extent: Omit<CopiedText, 'hash'> = { units: units.length, files: attachments.length },
): CopiedText {
  const texts = [
    [title, comment, warning, quote?.text],
    units.slice(0, extent.units).map(({ text, code, name, title }) => [text, code, name, title]),
    attachments.slice(0, extent.files).map(({ name, alt, size }) => [name, alt, size]),
  ]
  return { ...extent, hash: hash('sha256', JSON.stringify(texts), 'base64url') }
}
