/** Delivers a queued message to one Fediverse actor. Delivery's queue does the retrying. */
import { LRUCache } from 'lru-cache'
import { VivimError } from '../../../contract/errors.ts'
import type { Bridge } from '../../../network/delivery/index.ts'
import { atMost } from '../../../util/lru-limit.ts'
import type { BridgeDeps } from '../deps.ts'
import { findAuthor, found } from '../local.ts'
import { movedMessage } from '../moves.ts'
import { isPublic } from '../vocabulary.ts'
import { translations } from './activities.ts'
import { proved } from './objects.ts'

export function createSender(deps: BridgeDeps): Bridge['deliver'] {
  const built = new LRUCache<string, Promise<{ body: Uint8Array; open: boolean } | undefined>>({ max: 64 })
  // A public activity goes to each shared inbox once. After a restart it may go again, and the receiver deduplicates.
  const posted = new LRUCache<string, Promise<void>>(atMost(10_000))

  return async (message, to, signal) => {
    const translation = translations.get(message.type)
    if (!translation) return
    // Retryable: a tunnel may still be starting.
    if (!deps.delivery.publicUrl())
      throw new VivimError('network-off', 'Fediverse servers can only be reached from a public URL.')
    const { account, id } = message
    const origin = message.type === movedMessage.type ? movedMessage.schema.parse(message.body).from : deps.origin()
    const prepared = await once(built, `${origin} ${account} ${id} ${translation.scope === 'each' ? to : ''}`, async () => {
      const author = found(await findAuthor(deps, account, origin))
      const activity = await translation.build({ deps, author, message, to })
      return activity && { body: Buffer.from(JSON.stringify(await proved(deps, author, activity))), open: isPublic(activity) }
    })
    if (!prepared) return
    const { inbox, sharedInbox } = await deps.actors.get(account, to)
    const post = (url: string): Promise<void> => deps.client.post(account, origin, url, prepared.body, signal)
    await (prepared.open && sharedInbox ? once(posted, `${account} ${id} ${sharedInbox}`, () => post(sharedInbox)) : post(inbox))
  }
}

/** Shares a running or successful call. A failed one is forgotten. */
function once<T>(cache: LRUCache<string, Promise<T>>, key: string, run: () => Promise<T>): Promise<T> {
  const known = cache.get(key)
  if (known) return known
  const result = run()
  cache.set(key, result)
  result.catch(() => cache.delete(key))
  return result
}
