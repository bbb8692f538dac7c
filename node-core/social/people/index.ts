/** Profiles, follows, mutes, blocks, and requests from strangers. */

export { ownProfile, SELF } from './collections.ts'
export { DELIVERED, deliveryStateOf, WAITING } from './delivery-state.ts'
export { unreachable } from './directory.ts'
export { givenName, givenNames, rememberNames } from './given-names.ts'
export {
  acceptMessage,
  blockMessage,
  followMessage,
  moveMessage,
  profileMessage,
  rejectMessage,
  remoteProfile,
  reportMessage,
  signedProfile,
  unfollowMessage,
} from './messages.ts'
export { isProfileHeld, storedProfile } from './restore-hold.ts'
export { hostOf } from './rules.ts'
export type { OwnProfile, People, Relation, RemoteProfile } from './types.ts'
