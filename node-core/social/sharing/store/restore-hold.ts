/**
 * The user may have revoked or corrected a share after the backup, so a restored share gets no new reader until the user confirms.
 * Its audience and its progress stay as they are: an empty audience would delete the post everywhere, and a new revision would
 * outrank the correction that a friend returns.
 */
import type { RestoredShares } from '../../../contract/api/social/restored-links.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { messagesHeldByRestore } from '../../../network/delivery/index.ts'
import { isProfileHeld, storedProfile } from '../../people/index.ts'
import { restoreOf } from '../../reconcile/index.ts'
import type { Progress } from '../rules/progress.ts'
import type { StoredShare } from '../rules/share-record.ts'
import { progresses, shares, titleOf } from './collections.ts'
import type { StoreServices } from './services.ts'

type Deps = Pick<StoreServices, 'context'>
type Restore = Awaited<ReturnType<typeof restoreOf>>

const lastRestore = ({ context }: Deps, account: Did): Promise<Restore> =>
  restoreOf(context.reader, context.accountOf(account).id)

const closesLink = (restore: Restore, { created }: StoredShare): boolean =>
  restore?.isChecked === false && created <= restore.backup

/** A later version that a friend has returned is no longer the backup's. */
const holds = (restore: Restore, { created }: StoredShare, { returned, version = 0 }: Partial<Progress> = {}): boolean =>
  restore?.isHeld === true && created <= restore.backup && !(returned && version > restore.backup)

/** Whether a share's link stays closed until the user has checked it. No friend knows whether a link was turned off. */
export const awaitsCheck = async (deps: Deps, account: Did, share: StoredShare): Promise<boolean> =>
  closesLink(await lastRestore(deps, account), share)

export const isOnRestoreHold = async (deps: Deps, account: Did, share: StoredShare, progress: Progress): Promise<boolean> =>
  holds(await lastRestore(deps, account), share, progress)

/** The time of the backup, while what it brought back is on hold. */
export async function heldBackup(deps: Deps, account: Did): Promise<number | undefined> {
  const restore = await lastRestore(deps, account)
  return restore?.isHeld ? restore.backup : undefined
}

/** Not `not-found`, which makes readers and Fediverse servers delete their copy of a public post. */
export const awaitsConfirmation = (): VivimError =>
  new VivimError('unavailable', 'This post is not available now. Try again later.')

/** A link that is on a link host is listed too, because its key also opens the share on the node's own address. */
export async function restoredShares(deps: Deps, account: Did): Promise<RestoredShares> {
  const restore = await lastRestore(deps, account)
  if (!restore || restore.isChecked) return { items: [], next: null, closed: false }
  const { clock, records } = deps.context
  const live = (await records(account).all(shares))
    .map(({ value }) => value)
    .filter(({ snapshot, draft, policy }) => snapshot && !draft && (policy.expires ?? Infinity) > clock.now())
  const sent = await records(account).getMany(
    progresses,
    live.map(({ id }) => id),
  )
  const items = live.flatMap((share, at) => {
    const { id, created, policy } = share
    const link = policy.link && closesLink(restore, share)
    return link || holds(restore, share, sent[at])
      ? { id, created, title: titleOf(share) ?? null, link, public: policy.public }
      : []
  })
  const backup = restore.isHeld ? restore.backup : undefined
  const messages = new Set((await messagesHeldByRestore(records(account), backup)).map(({ id }) => id)).size
  const profile = await storedProfile(records(account))
  return { items, next: null, closed: true, messages, profile: profile !== undefined && isProfileHeld(profile, backup) }
}
