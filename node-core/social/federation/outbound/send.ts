/** Delivers a queued message to one Fediverse actor. Delivery's queue does the retrying. */
import { LRUCache } from 'lru-cache'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Bridge, Outgoing } from '../../../network/delivery/index.ts'
import { entryLimit } from '../../../util/lru-limit.ts'
import { postIdOf, postPublish, postUpdate } from '../../sharing/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { findAuthor, found, type OwnPost } from '../local.ts'
import { parseUrl } from '../urls.ts'
import { type Document, documentsOf, hasType, idOf, isPublic } from '../vocabulary.ts'
import { type Translation, translations } from './activities.ts'
import { forwardMessage } from './forward.ts'
import type { GivenApprovals } from './given-approvals.ts'
import { proved } from './objects.ts'
import { introducedBy, originsFor } from './origins.ts'
import { queueQuoteRequest } from './quote-requests.ts'

interface Prepared {
  /** The address of the actor that signs the request. */
  readonly origin: string
  readonly body: Uint8Array
  readonly open: boolean
}

/** The origin of the activity that an Undo takes back. Only the same actor can undo it. */
const undoneAt = (activity: Document): string | undefined =>
  hasType(activity, 'Undo') ? parseUrl(idOf(documentsOf(activity['object'])[0]?.['actor']) ?? '')?.origin : undefined

/** The share that `message` carries, if it has changed since. What an edit removed must not be sent late. */
async function newerPost({ sharing }: BridgeDeps, { account, type, body }: Outgoing): Promise<OwnPost | undefined> {
  if (type !== postPublish.type && type !== postUpdate.type) return undefined
  // The body was validated when it was queued.
  const { key, revision } = body as OwnPost
  const current = await sharing.publicPost(account, postIdOf(account, key))
  return current && current.revision > revision ? current : undefined
}

export function createSender(deps: BridgeDeps, approvals: GivenApprovals): Bridge['deliver'] {
  const built = new LRUCache<string, Promise<Prepared | undefined>>({ max: 64 })
  // A public activity goes to each shared inbox once. After a restart it may go again, and the receiver deduplicates.
  const posted = new LRUCache<string, Promise<void>>(entryLimit(10_000))

  async function prepare(translation: Translation, message: Outgoing, to: string, origin: string): Promise<Prepared | undefined> {
    const author = found(await findAuthor(deps, message.account, origin))
    const activity = await translation.build({ deps, author, message, to })
    if (!activity) return undefined
    const earlier = undoneAt(activity) ?? origin
    if (earlier !== origin) return prepare(translation, message, to, earlier)
    const name = introducedBy(message, to)
    if (name) await deps.knownIds.note(message.account, name, origin)
    return { origin, body: Buffer.from(JSON.stringify(await proved(deps, author, activity))), open: isPublic(activity) }
  }

  async function post(
    { account, id }: Outgoing,
    to: string,
    { origin, body, open }: Prepared,
    signal: AbortSignal,
  ): Promise<void> {
    const { inbox, sharedInbox } = await deps.actors.get(account, to)
    const send = (url: string): Promise<void> => deps.client.post(account, origin, url, body, signal)
    await (open && sharedInbox ? once(posted, `${origin} ${account} ${id} ${sharedInbox}`, () => send(sharedInbox)) : send(inbox))
  }

  /** Many servers refuse every forwarded activity, often with a 401, so only an outage is worth a retry. */
  async function forward(message: Outgoing, to: string, signal: AbortSignal): Promise<void> {
    const body = Buffer.from(forwardMessage.schema.parse(message.body).activity)
    await post(message, to, { origin: deps.origin(), body, open: true }, signal).catch((error: unknown) => {
      if (!isVivimError(error, 'peer-failed', 'forbidden', 'bad-request', 'not-found')) throw error
    })
  }

  return async (message, to, signal) => {
    const translation = translations.get(message.type)
    if (!translation && message.type !== forwardMessage.type) return
    // Retryable: a tunnel may still be starting.
    if (!deps.delivery.profileUrl())
      throw new VivimError('network-off', 'Fediverse servers can only be reached from a public URL.')
    if (!translation) return forward(message, to, signal)
    const { account, id } = message
    await approvals.review(message, to)
    const newer = await newerPost(deps, message)
    const current = newer ? { ...message, body: newer } : message
    // An address that no longer answers must not keep the others from being tried.
    const results = await Promise.allSettled(
      (await originsFor(deps, message, to)).map(async (origin) => {
        const build = (): Promise<Prepared | undefined> => prepare(translation, current, to, origin)
        const name = `${origin} ${account} ${id} ${newer?.revision}`
        // A retry builds a reply or a request again, because what it quotes may have been taken back.
        const prepared = await (translation.scope === 'each' ? build() : once(built, name, build))
        if (prepared) await post(message, to, prepared, signal)
      }),
    )
    for (const result of results) if (result.status === 'rejected') throw result.reason
    await queueQuoteRequest(deps, message, to)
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
