/** A new public URL keeps the DID but changes the actor's id, so Fediverse followers are sent a Move. */

import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import { isFediverse } from '../../contract/social/actor-kind.ts'
import { defineMessage } from '../../network/delivery/index.ts'
import { followMessage } from '../people/index.ts'
import type { FederationDeps } from './deps.ts'

const MAX_ORIGINS = 8
const KEY = 'own'
const origins = defineCollection({
  name: 'federation.origins',
  source: 'none',
  subject: 'account',
  schema: z.array(z.string()),
  merge: lastWriter,
  repeated: 'bookkeeping',
})
/** Tells Fediverse followers that the account has moved from the address `from`. @since 0.1.0 */
export const movedMessage = defineMessage('federation.moved', 'public', z.object({ from: z.string() }))

/** The origins that the account has had, newest first. */
export const originsOf = async (context: ContextWith<'records'>, account: Did): Promise<string[]> =>
  (await context.records(account).get(origins, KEY)) ?? []

export async function announceMove(
  context: ContextWith<'records'>,
  { delivery, people, knownIds }: FederationDeps,
  account: Did,
): Promise<void> {
  const origin = delivery.profileUrl()
  if (!origin) return
  await context.records(account).update(async (batch) => {
    const known = (await batch.get(origins, KEY)) ?? []
    const [from] = known
    if (from === origin) return
    const followers = (await people.followers(account)).filter(isFediverse)
    const following = (await people.following(account)).filter(isFediverse)
    // Earlier addresses are published as aliases, so they are kept only if the Fediverse knows them.
    const aliases: string[] = []
    for (const earlier of known)
      if (followers.length + following.length > 0 || (await knownIds.isInUse(account, earlier))) aliases.push(earlier)
    batch.put(origins, KEY, [...new Set([origin, ...aliases])].slice(0, MAX_ORIGINS))
    if (!from) return
    if (followers.length > 0) delivery.send(batch, account, movedMessage, { from }, followers)
    // A Move does not carry the account's own follows.
    for (const id of following) delivery.send(batch, account, followMessage, {}, [id])
  })
}
