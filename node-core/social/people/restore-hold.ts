/** The user may have taken something out of their profile after the backup. So a restored one shows only its handle until they confirm it. */
import type { Records } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import { ownProfile, SELF } from './collections.ts'
import type { OwnProfile } from './types.ts'

interface Deps {
  context: { records(account: Did): Records }
  delivery: Pick<Delivery, 'heldBackup'>
}

/** Contacts keep the profile that they have, because they take only a later one. */
const EARLIEST = 1

/** A profile that the user has saved since, or that a friend has returned, is no longer the backup's. */
export const isProfileHeld = ({ updated, name, bio, avatar }: OwnProfile, backup: number | undefined): boolean =>
  backup !== undefined && updated <= backup && Boolean(name || bio || avatar)

export const storedProfile = (records: Records): Promise<OwnProfile | undefined> =>
  records.cached([ownProfile], SELF, () => records.get(ownProfile, SELF))

/** The account's profile as others may see it. */
export async function shownProfile({ context, delivery }: Deps, account: Did): Promise<OwnProfile | undefined> {
  const profile = await storedProfile(context.records(account))
  if (!profile || !isProfileHeld(profile, await delivery.heldBackup(account))) return profile
  return { ...profile, name: '', bio: '', avatar: undefined, discoverable: false, indexable: false, updated: EARLIEST }
}
