/** Asks a Fediverse author for permission to quote their post (FEP-044f). Mastodon shows a quote only with their answer. */
import type { Outgoing } from '../../../network/delivery/index.ts'
import { postPublish } from '../../sharing/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { findAuthor, found } from '../local.ts'
import { QUOTE_REQUEST_PATH, quotedObject } from '../quotes.ts'
import { postNote, proved } from './objects.ts'

/** The request that goes with `message`, if that publishes a quote of a post by `to`. */
export async function quoteRequestFor(deps: BridgeDeps, message: Outgoing, to: string): Promise<Uint8Array | undefined> {
  if (message.type !== postPublish.type) return undefined
  // Parsing a whole post for each of many recipients would be slow.
  if ((message.body as { content?: { quote?: { author?: unknown } } }).content?.quote?.author !== to) return undefined
  const post = postPublish.schema.parse(message.body)
  const object = await quotedObject(deps, message.account, post)
  if (!object || post.audience !== 'public' || post.limited) return undefined
  const author = found(await findAuthor(deps, message.account))
  const instrument = await postNote(deps, author, post)
  const id = `${instrument['id']}${QUOTE_REQUEST_PATH}`
  const request = { id, type: 'QuoteRequest', actor: author.view.actor, to: [to], object, instrument }
  return Buffer.from(JSON.stringify(await proved(deps, author, request)))
}
