/** Profiles, follows, mutes, blocks, and requests from strangers. */

export { DELIVERED, deliveryStateOf, WAITING } from './delivery-state.ts'
export { unreachable } from './directory.ts'
export { givenName, givenNames, rememberNames } from './given-names.ts'
export {
  acceptMessage,
  blockMessage,
  followMessage,
  keptRelations,
  moveMessage,
  profileMessage,
  rejectMessage,
  remoteProfile,
  reportMessage,
  unfollowMessage,
} from './messages.ts'
export type { RelationSteps } from './recovery.ts'
export { hostOf } from './rules.ts'
export type { OwnProfile, People, Relation, RemoteProfile } from './types.ts'
