/**
 * Single-use sign-in links, valid for five minutes. Only the secret's hash is kept, in memory, so a restart invalidates
 * them.
 */

import { createHash, timingSafeEqual } from 'node:crypto'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import type { Capability } from '../../contract/method.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'

export const linkLifetime = 5 * MINUTE
/** Maximum unused links. The oldest is evicted. */
const MAX_LINKS = 50

export interface LinkGrant {
  readonly account: Did
  readonly capabilities: readonly Capability[]
  /** The link was made by the owner's own command line, so using it proves that the owner is present. */
  readonly proof?: boolean | undefined
}
interface PendingLink extends LinkGrant {
  readonly hash: Uint8Array
  readonly expires: number
}
const hashOf = (secret: string): Uint8Array => createHash('sha256').update(`vivim/v1/link\0${secret}`).digest()

export interface Links {
  /** Returns the new link's secret (43 base64url characters) and expiry in Unix milliseconds. */
  create(grant: LinkGrant, secret?: string): { secret: string; expires: number }
  /** Consumes a link. Returns undefined if the secret is wrong, used or expired. */
  redeem(secret: string): LinkGrant | undefined
  /** Voids every link of an account. */
  revoke(account: Did): void
}

export function createLinks({ clock, random }: { clock: Clock; random: RandomBytes }): Links {
  let open: PendingLink[] = []
  return {
    create(grant, secret = Buffer.from(random(32)).toString('base64url')) {
      const expires = clock.now() + linkLifetime
      open = [
        ...open.filter((link) => link.expires > clock.now()).slice(1 - MAX_LINKS),
        { ...grant, hash: hashOf(secret), expires },
      ]
      return { secret, expires }
    },
    redeem(secret) {
      const hash = hashOf(secret)
      // Compare every link in constant time to avoid timing leaks.
      const found = open.filter((link) => timingSafeEqual(link.hash, hash))[0]
      if (!found) return undefined
      open = open.filter((link) => link !== found)
      return found.expires > clock.now()
        ? { account: found.account, capabilities: found.capabilities, ...(found.proof && { proof: true }) }
        : undefined
    },
    revoke(account) {
      open = open.filter((link) => link.account !== account)
    },
  }
}
