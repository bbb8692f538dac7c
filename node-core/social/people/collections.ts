/** The people feature's records. Each relation is its own collection, so a concurrent follow cannot overwrite a block. */
import { z } from 'zod'
import {
  both,
  byField,
  type Collection,
  defineCollection,
  either,
  lastWriter,
  whenDeletionIsRepeated,
} from '../../base/records/index.ts'
import { blobId, time } from '../../contract/api/fields.ts'
import { remoteProfile } from './messages.ts'
import type { OwnProfile } from './types.ts'

export const SELF = 'self'
export const ownProfile: Collection<OwnProfile> = defineCollection<OwnProfile>({
  name: 'people.profile',
  source: 'none',
  subject: 'person',
  schema: z.object({
    handle: z.string(),
    name: z.string(),
    bio: z.string(),
    avatar: z.object({ blob: blobId, mediaType: z.string() }).optional(),
    approveFollowers: z.boolean(),
    discoverable: z.boolean().optional(),
    indexable: z.boolean().optional(),
    created: time,
    updated: time,
  }),
  blobs: ({ avatar }) => (avatar ? [avatar.blob] : []),
  merge: byField<OwnProfile>({
    approveFollowers: either,
    discoverable: both,
    indexable: both,
    created: Math.min,
    // Contacts take only a later profile.
    updated: (older, newer) => Math.max(older, newer) + 1,
  }),
  async repeated(batch, key, later) {
    const restored = await batch.get(ownProfile, key)
    if (!restored || later.updated <= restored.updated) return undefined
    // The user may have taken something out of the name, the bio or the picture.
    batch.put(ownProfile, key, {
      ...later,
      handle: restored.handle,
      approveFollowers: either(restored.approveFollowers, later.approveFollowers),
      discoverable: both(restored.discoverable, later.discoverable),
      indexable: both(restored.indexable, later.indexable),
    })
    return undefined
  },
})

// The collections below are keyed by actor id. `follow` is the id of the follow message.
export const following = defineCollection({
  name: 'people.following',
  source: 'none',
  // The feed lists the stored posts of whoever is followed.
  subject: { person: 'key', timeline: 'any' },
  schema: z.object({
    state: z.enum(['pending', 'accepted']),
    follow: z.string(),
    /** Accepted by using the account's invite. The signed acceptance is still to come. */
    byInvite: z.boolean().optional(),
  }),
  group: ({ state }) => state,
  merge: lastWriter,
  deletionWins: true,
})
/** `isInvited`: they followed already when they were sent the answer to an invite. */
export const followers = defineCollection({
  name: 'people.follower',
  source: 'none',
  subject: { person: 'key' },
  schema: z.object({ follow: z.string(), isInvited: z.boolean().optional() }),
  merge: lastWriter,
  deletionWins: true,
})
whenDeletionIsRepeated(following, (_, who) => (call) => call('people.unfollow', { who }))
whenDeletionIsRepeated(followers, (_, who) => (call) => call('people.remove-follower', { who }))
/**
 * Followers whom the user removed, with the account's public URL at that time: those on the Fediverse, and invited friends
 * whose node may still follow because of the invite.
 */
export const removedFollowers = defineCollection({
  name: 'people.removed-follower',
  source: 'none',
  subject: { person: 'key' },
  schema: z.string(),
  merge: lastWriter,
  repeated: 'merged',
})
export const muted = defineCollection({
  name: 'people.muted',
  source: 'none',
  subject: 'everything',
  schema: z.literal(true),
  merge: lastWriter,
  repeated: 'merged',
})
export const blocked: Collection<true> = defineCollection({
  name: 'people.blocked',
  source: 'none',
  subject: 'everything',
  schema: z.literal(true),
  merge: lastWriter,
  async repeated(batch, who) {
    if (await batch.get(blocked, who)) return undefined
    batch.put(blocked, who, true)
    // Blocking through the API also ends the follows.
    return (call) => call('people.block', { who })
  },
})
export const trusted = defineCollection({
  name: 'people.trusted',
  source: 'none',
  subject: { person: 'key' },
  schema: z.literal(true),
  merge: lastWriter,
  deletionWins: true,
})

const knownProfile = remoteProfile.extend({ host: z.string().optional() })
/** Profiles of people whom other records name, so that the account's other nodes can show them. */
export const keptProfiles = defineCollection({
  name: 'people.known',
  source: 'none',
  subject: { person: 'key' },
  schema: z.object({ profile: knownProfile.optional() }),
  merge: lastWriter,
  repeated: 'bookkeeping',
})
