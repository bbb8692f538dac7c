/** Profiles, relationships, and requests from strangers. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { actorId, handle, person, who } from '../../social/person.ts'
import { count, cursor, limitOf, nothing, pageOf, time } from '../fields.ts'

export const MAX_AVATAR_BYTES = 512 * 1024
export const MAX_NAME_LENGTH = 100
export const MAX_BIO_LENGTH = 1000

const profile = person
  .extend({
    username: handle.describe('The handle without its host.'),
    bio: z.string(),
    approveFollowers: z.boolean(),
    discoverable: z.boolean().describe('Fediverse servers may suggest the profile to their users.'),
    indexable: z.boolean().describe('Fediverse servers may include the public posts in their search.'),
    followers: count,
    following: count,
  })
  .meta({ id: 'Profile' })
export type Profile = z.output<typeof profile>

const followState = z.enum(['none', 'pending', 'accepted'])
const personDetails = person
  .extend({
    bio: z.string().describe('Plain text.'),
    url: z.string().nullable().describe('The public profile page.'),
    vivim: z.boolean().describe('Only VIVIM accounts can join circles and receive private shares.'),
    self: z.boolean(),
    following: followState.describe('Whether you follow this person.'),
    follower: followState.describe('Whether this person follows you.'),
    muted: z.boolean(),
    blocked: z.boolean(),
    lastHeard: time.nullable().describe('When their node last sent or answered something. Known on the home node only.'),
    outdated: z.literal(true).optional().describe('When last heard from, their node ran a release before 0.9.0.'),
  })
  .meta({ id: 'PersonDetails' })
export type PersonDetails = z.output<typeof personDetails>

const id = z.string().regex(/^[\w-]{1,64}$/)
const request = z
  .object({
    id,
    kind: z
      .string()
      .describe(
        'follow, share, circle or message. For a used or expired invite: invite, invite-circle, invite-share or invite-circle-share. From Delta Chat: phone, or phone-again for a friend’s new profile.',
      ),
    from: person,
    text: z.string(),
    time,
  })
  .meta({ id: 'StrangerRequest' })
export type StrangerRequest = z.output<typeof request>

const read = { kind: 'json', callers: 'session', capability: 'read' } as const
const write = { ...read, capability: 'share' } as const
const page = { cursor: cursor.optional(), limit: limitOf(50) }
const change = {
  ...write,
  input: z.strictObject({ who }),
  output: personDetails,
  errors: ['not-found', 'profile-needed', 'peer-unreachable', 'network-off', 'domain-blocked'],
} as const
const settle = { ...write, input: z.strictObject({ id }), output: nothing, errors: ['not-found', 'profile-needed'] } as const

export const people = defineMethods({
  'profile.get': {
    ...read,
    http: 'GET /api/v1/profile',
    shows: ['person', 'account'],
    summary: 'Returns your profile, or null if you have none.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({ profile: profile.nullable() }),
    errors: [],
  },
  'profile.set': {
    ...write,
    http: 'POST /api/v1/profile',
    protective: true,
    summary: 'Creates or changes your profile. A new profile needs a handle.',
    reads: 'nothing',
    input: z.strictObject({
      handle: handle.optional(),
      name: z.string().trim().max(MAX_NAME_LENGTH).optional(),
      bio: z.string().trim().max(MAX_BIO_LENGTH).optional(),
      approveFollowers: z.boolean().optional(),
      discoverable: z.boolean().optional(),
      indexable: z.boolean().optional(),
    }),
    output: profile,
    errors: ['already-there'],
  },
  'profile.set-avatar': {
    ...write,
    kind: 'upload',
    http: 'POST /api/v1/profile/avatar',
    summary: 'Sets your picture: a PNG, JPEG or WebP image of up to 512 KiB. Its metadata is removed.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: profile,
    errors: ['profile-needed', 'too-large', 'unsupported-media-type'],
  },
  'profile.remove-avatar': {
    ...write,
    http: 'DELETE /api/v1/profile/avatar',
    protective: true,
    summary: 'Removes your picture.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: profile,
    errors: ['profile-needed'],
  },
  'people.list': {
    ...read,
    http: 'GET /api/v1/people',
    shows: ['person', 'requests', 'delivery', 'account'],
    summary: 'Lists the people you follow, your followers, or those you muted or blocked.',
    reads: 'nothing',
    input: z.strictObject({ relation: z.enum(['following', 'followers', 'muted', 'blocked']).default('following'), ...page }),
    output: pageOf(personDetails),
    errors: [],
  },
  'people.get': {
    ...read,
    http: 'GET /api/v1/people/details',
    shows: ['person', 'requests', 'delivery', 'account'],
    summary: 'Returns what this node has stored about a person.',
    reads: 'nothing',
    input: z.strictObject({ person: actorId }),
    output: personDetails,
    errors: [],
  },
  'people.avatar': {
    ...read,
    kind: 'download',
    http: 'GET /api/v1/people/avatar',
    summary: 'Returns a person’s picture, which the node fetches and caches.',
    reads: 'nothing',
    input: z.strictObject({ person: actorId, version: z.string().max(100).optional() }),
    output: nothing,
    errors: ['not-found', 'too-large', 'unsupported-media-type'],
  },
  'people.lookup': { ...change, reads: 'nothing', http: 'POST /api/v1/people/lookup', summary: 'Finds a person on the network.' },
  'people.follow': { ...change, reads: 'nothing', http: 'POST /api/v1/people/follow', summary: 'Asks to follow a person.' },
  'people.unfollow': {
    ...change,
    http: 'POST /api/v1/people/unfollow',
    protective: true,
    summary: 'Ends a follow, or withdraws the request.',
    reads: 'nothing',
  },
  'people.remove-follower': {
    ...change,
    http: 'POST /api/v1/people/remove-follower',
    protective: true,
    summary: 'Removes a follower.',
    reads: 'nothing',
  },
  'people.mute': {
    ...change,
    http: 'POST /api/v1/people/mute',
    protective: true,
    summary: 'Hides a person’s posts and notifications.',
    reads: 'nothing',
  },
  'people.unmute': { ...change, reads: 'nothing', http: 'POST /api/v1/people/unmute', summary: 'Unmutes a person.' },
  'people.block': {
    ...change,
    http: 'POST /api/v1/people/block',
    protective: true,
    summary: 'Ends follows both ways, takes your private posts back from the person, and refuses new content.',
    reads: 'nothing',
  },
  'people.unblock': {
    ...change,
    reads: 'nothing',
    http: 'POST /api/v1/people/unblock',
    summary: 'Unblocks a person. They get your posts from before the block again. Follows are not restored.',
  },
  'requests.list': {
    ...read,
    http: 'GET /api/v1/requests',
    shows: ['requests', 'named person'],
    summary: 'Lists follow requests, and content from strangers that waits for your approval.',
    reads: 'nothing',
    input: z.strictObject(page),
    output: pageOf(request),
    errors: [],
  },
  'requests.accept': { ...settle, reads: 'nothing', http: 'POST /api/v1/requests/{id}/accept', summary: 'Accepts a request.' },
  'requests.decline': {
    ...settle,
    reads: 'nothing',
    http: 'POST /api/v1/requests/{id}/decline',
    protective: true,
    summary: 'Declines a request.',
  },
})
