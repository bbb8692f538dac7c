/**
 * A friend who uses Delta Chat has an id in the form of a DID, so that audiences and chats can name them. No Ed25519 key encodes
 * to this prefix, so no VIVIM account can have such an id.
 */
export const PHONE_FRIEND_PREFIX = 'did:key:z6MkDeLtaChat'

export const isPhoneFriend = (id: string | undefined): boolean => id?.startsWith(PHONE_FRIEND_PREFIX) ?? false

/** Stands in for a handle. No real one has a space. */
export const PHONE_FRIEND_HANDLE = 'Delta Chat'
