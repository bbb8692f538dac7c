/** Revokes shares, and says what is not confirmed yet. */

import { setTimeout } from 'node:timers/promises'
import type { Share } from '../../../contract/api/social/shares.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { number } from '../format.ts'
import { namesOf } from '../social.ts'
import { awaitsDeletion } from './link.ts'

const CONFIRMATION_POLLS = 10
const CONFIRMATION_POLL_MS = 150

/** Undefined if the share is gone, as a draft is after its revocation. */
const find = (node: NodeClient, share: string, signal: AbortSignal): Promise<Share | undefined> =>
  node.call('shares.get', { share }, signal).catch(ignoreErrors('not-found'))

/** Returns the shares whose link host has not confirmed the deletion. */
export async function revokeShares({ signal }: Context, node: NodeClient, shares: readonly string[]): Promise<Share[]> {
  const awaited: Share[] = []
  for (const share of shares) {
    await node.call('shares.revoke', { share }, signal)
    const revoked = await find(node, share, signal)
    if (revoked && awaitsDeletion(revoked)) awaited.push(revoked)
  }
  return awaited
}

export function describeNotTold({ total, people }: NonNullable<Share['notTold']>): string {
  const more = total > people.length ? ` and ${number(total - people.length)} more` : ''
  return `Not told yet: ${namesOf(people)}${more}`
}

/** First gives recipients who are online a moment to confirm. */
export async function sayWhoIsNotTold({ terminal, signal }: Context, node: NodeClient, shares: readonly string[]): Promise<void> {
  if (terminal.json) return
  const lines = new Set<string>()
  let polls = node.remote ? CONFIRMATION_POLLS : 0
  for (const share of shares) {
    let found = await find(node, share, signal)
    for (; found?.notTold && polls > 0; polls--) {
      await setTimeout(CONFIRMATION_POLL_MS, undefined, { signal })
      found = await find(node, share, signal)
    }
    if (found?.notTold) lines.add(`${describeNotTold(found.notTold)}. They can read their copy until their node hears of it.`)
  }
  for (const line of lines) terminal.say(line)
  if (lines.size > 0) terminal.say('Your home node keeps trying while it runs. “vivim share list” shows who is left.')
}
