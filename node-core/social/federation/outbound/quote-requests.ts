/** Asks a Fediverse author for permission to quote their post (FEP-044f). Mastodon shows a quote only with their answer. */
import { storeIfRoom } from '../../../base/allowance.ts'
import type { Outgoing } from '../../../network/delivery/index.ts'
import { postIdOf, postPublish } from '../../sharing/index.ts'
import type { BridgeDeps } from '../deps.ts'
import type { Author } from '../local.ts'
import { QUOTE_REQUEST_PATH, quotedObject, quoteRequestMessage } from '../quotes.ts'
import type { Document } from '../vocabulary.ts'
import { postNote } from './objects.ts'

/** If `message` published a quote of a post by `to`, queues the request as a message of its own, which can fail alone. */
export async function queueQuoteRequest(deps: BridgeDeps, { account, type, body }: Outgoing, to: string): Promise<void> {
  // Parsing a whole post for each of many recipients would be slow.
  if (type !== postPublish.type || (body as { content?: { quote?: { author?: unknown } } }).content?.quote?.author !== to) return
  const { key, content } = postPublish.schema.parse(body)
  if (!content.quote || !(await deps.feed.locate(account, content.quote.id))?.approvesQuotes) return
  await storeIfRoom(() =>
    deps.context.records(account).update((batch) => void deps.delivery.send(batch, account, quoteRequestMessage, { key }, [to])),
  )
}

/** Undefined once the share is no longer public, because the request holds its content. */
export async function quoteRequest(deps: BridgeDeps, author: Author, key: string, to: string): Promise<Document | undefined> {
  const post = await deps.sharing.publicPost(author.account, postIdOf(author.account, key))
  const object = post && !post.limited && (await quotedObject(deps, author.account, post))
  if (!object) return undefined
  const instrument = await postNote(deps, author, post)
  const id = `${instrument['id']}${QUOTE_REQUEST_PATH}`
  return { id, type: 'QuoteRequest', actor: author.view.actor, to: [to], object, instrument }
}
