import { PHONE_FRIEND_HANDLE } from '../../../node-core/contract/social/phone-friend.ts'

const bareAddress = /@(?:\d+(?:\.\d+){3}|\[[\da-f:.]+\]|localhost)(?::\d+)?$/i

/** A handle with its @. A domain name stays, because it tells people apart. An IP address is left to “Details”. */
export const shortHandle = (handle: string): string =>
  handle === PHONE_FRIEND_HANDLE ? handle : `@${handle.replace(bareAddress, '')}`
