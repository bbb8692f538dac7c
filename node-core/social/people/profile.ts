/** The account's own profile. */

import { Readable } from 'node:stream'
import { readImage } from '../../base/files/index.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import { MAX_AVATAR_BYTES, type Profile, type people } from '../../contract/api/social/people.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { followers, following, ownProfile, SELF } from './collections.ts'
import type { PeopleDeps } from './deps.ts'
import { createHandles } from './handles.ts'
import { profileMessage, profileRequest } from './messages.ts'
import { keepStatement, keptStatement, signRelation } from './recovery.ts'
import { shownProfile, storedProfile } from './restore-hold.ts'
import { personOf, publicProfile } from './rules.ts'
import type { OwnProfile } from './types.ts'

const PROFILE_STATEMENTS_PER_HOUR = 10

export async function requireProfile(deps: PeopleDeps, account: Did): Promise<OwnProfile> {
  const profile = await shownProfile(deps, account)
  if (!profile) throw new VivimError('profile-needed')
  return profile
}

export function createProfile(deps: PeopleDeps) {
  const { records, clock, blobs } = deps.context
  const { delivery } = deps
  const accountByHandle = createHandles(deps.context)
  const exclusive = createLocks()
  const profileOf = (account: Did) => shownProfile(deps, account)
  const counts = async (account: Did) => ({
    followers: await records(account).count(followers),
    following: await records(account).count(following, 'accepted'),
  })

  async function view(account: Did, profile: OwnProfile): Promise<Profile> {
    const { handle: username, bio, approveFollowers, discoverable = false, indexable = false } = profile
    const person = personOf(account, publicProfile(profile, delivery.profileUrl()))
    return { ...person, username, bio, approveFollowers, discoverable, indexable, ...(await counts(account)) }
  }

  async function announce(batch: RecordBatch, account: Did, profile: OwnProfile): Promise<void> {
    const contacts = [...(await batch.all(followers)), ...(await batch.all(following)).filter(({ key }) => isDid(key))]
    const to = [...new Set(contacts.map(({ key }) => key))]
    if (to.length === 0) return
    const shown = publicProfile(profile, delivery.profileUrl())
    const proof = await signRelation(deps, account, { relation: 'profile', who: account, profile: shown })
    delivery.send(batch, account, profileMessage, { ...shown, proof }, to)
  }

  async function save(account: Did, change: (before: OwnProfile) => OwnProfile): Promise<Profile> {
    const saved = await records(account).update(async (batch) => {
      const empty = { handle: '', name: '', bio: '', approveFollowers: false, created: clock.now(), updated: 0 }
      const before = (await batch.get(ownProfile, SELF)) ?? empty
      const profile = { ...change(before), updated: Math.max(clock.now(), before.updated + 1) }
      if (!profile.handle) throw new VivimError('bad-request', 'A new profile needs a handle.')
      batch.put(ownProfile, SELF, profile)
      await delivery.activate(batch, account)
      await announce(batch, account, profile)
      return profile
    })
    return await view(account, saved)
  }

  const mayKeep = createRateLimiter(clock, PROFILE_STATEMENTS_PER_HOUR)
  delivery.on(profileMessage, async ({ account, from, body: { proof } }) => {
    const isWanted = (await records(account).get(following, from)) ?? (await keptStatement(records(account), 'profile', from))
    if (proof && isWanted && mayKeep(account, from))
      await records(account).update((batch) => keepStatement(batch, 'profile', from, proof))
  })

  delivery.answer(profileRequest, async ({ account }) =>
    publicProfile(await requireProfile(deps, account), delivery.profileUrl()),
  )

  const handlers = {
    async 'profile.get'(_, { account }) {
      const profile = await storedProfile(records(account))
      return { profile: profile ? await view(account, profile) : null }
    },
    'profile.set': ({ handle, name, bio, approveFollowers, discoverable, indexable }, { account }) =>
      exclusive(handle?.toLowerCase() ?? account, async () => {
        const holder = handle && (await accountByHandle(handle))
        if (holder && holder !== account) throw new VivimError('already-there', 'Another account on this node has that handle.')
        const saved = await save(account, (before) => ({
          ...before,
          handle: handle?.toLowerCase() ?? before.handle,
          name: name ?? before.name,
          bio: bio ?? before.bio,
          approveFollowers: approveFollowers ?? before.approveFollowers,
          discoverable: discoverable ?? before.discoverable,
          indexable: indexable ?? before.indexable,
        }))
        // The look-up records the claim.
        if (handle) await accountByHandle(handle)
        return saved
      }),
    async 'profile.set-avatar'(_, { account, body }) {
      await requireProfile(deps, account)
      const image = await readImage(body.bytes, MAX_AVATAR_BYTES, 'A profile picture can be at most 512 KiB.')
      const { id: blob } = await blobs.put(account, Readable.from([image.bytes]))
      return await save(account, (before) => ({ ...before, avatar: { blob, mediaType: image.mime } }))
    },
    async 'profile.remove-avatar'(_, { account }) {
      await requireProfile(deps, account)
      return await save(account, (before) => ({ ...before, avatar: undefined }))
    },
  } satisfies Partial<Handlers<typeof people>>

  async function announceProfile(account: Did): Promise<void> {
    const profile = await requireProfile(deps, account)
    await records(account).update((batch) => announce(batch, account, profile))
  }

  return { profileOf, announceProfile, accountByHandle, counts, handlers }
}
