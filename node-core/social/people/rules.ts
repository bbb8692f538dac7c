/** Pure conversions between the forms of a profile. */

import { hash } from 'node:crypto'
import { MAX_BIO_LENGTH, MAX_NAME_LENGTH } from '../../contract/api/social/people.ts'
import type { Person } from '../../contract/social/person.ts'
import { isPhoneFriend, PHONE_FRIEND_HANDLE } from '../../contract/social/phone-friend.ts'
import type { KnownProfile, OwnProfile, RemoteProfile } from './types.ts'

/** Control characters and direction overrides, with which a name could reorder the handle beside it. */
const controls = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu

export const hostOf = (url: string | undefined): string | undefined => URL.parse(url ?? '')?.host || undefined

export function publicProfile({ handle, name, bio, avatar, updated }: OwnProfile, origin: string | undefined): KnownProfile {
  return {
    handle,
    name,
    bio,
    updated,
    avatar: avatar?.blob,
    host: hostOf(origin),
    url: origin && new URL(`/@${handle}`, origin).href,
  }
}

/** Limits another person's profile. A handle cannot contain an @, so it cannot pose as a confirmed address. */
export function cleanProfile({ handle, name, bio, avatar, url, updated }: RemoteProfile): RemoteProfile {
  return {
    handle: handle.slice(0, 128).replace(/[^\p{L}\p{N}_.-]/gu, ''),
    name: name.slice(0, MAX_NAME_LENGTH).replace(controls, '').trim().toWellFormed(),
    bio: bio.slice(0, MAX_BIO_LENGTH).toWellFormed(),
    avatar: avatar && avatar.length <= 2048 ? avatar : undefined,
    url: url && /^https?:\/\/\S{1,2000}$/.test(url) ? url : undefined,
    updated,
  }
}

export function personOf(id: string, profile: KnownProfile | undefined): Person {
  const name = profile?.handle || (hostOf(id) ?? id.slice(-8))
  return {
    id,
    handle: profile?.handle && profile.host ? `${name}@${profile.host}` : name,
    name: profile?.name || name,
    avatar: profile?.avatar ? hash('sha256', profile.avatar).slice(0, 16) : null,
    ...(isPhoneFriend(id) && { handle: PHONE_FRIEND_HANDLE, deltaChat: true }),
  }
}
