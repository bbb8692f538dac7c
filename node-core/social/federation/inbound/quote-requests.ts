/** Answers requests to quote one of the node's shares, and receives the answers to its own requests. */
import { VivimError } from '../../../contract/errors.ts'
import { isDid } from '../../../network/delivery/index.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import type { BridgeDeps } from '../deps.ts'
import { found, ownersOf } from '../local.ts'
import {
  approvalName,
  approvalOf,
  mayQuote,
  QUOTE_REQUEST_PATH,
  quoteAnswerMessage,
  quotedMessage,
  quotedObject,
} from '../quotes.ts'
import { parseUrl } from '../urls.ts'
import { idOf, sameOrigin } from '../vocabulary.ts'
import { type Received, requiredId } from './received.ts'

/** Each answer passes through the log, so strangers get a limited number. */
const ANSWERS_PER_HOUR = { account: 200, actor: 20 }

export function createQuoteRequests(deps: BridgeDeps): (received: Received) => Promise<void> {
  const { clock, records } = deps.context
  const [accountMay, actorMay] = [
    createRateLimiter(clock, ANSWERS_PER_HOUR.account),
    createRateLimiter(clock, ANSWERS_PER_HOUR.actor),
  ]
  return async ({ activity, actor: { id: actor }, id: request, readers }) => {
    const [url, quote] = [requiredId(activity, 'object'), requiredId(activity, 'instrument')]
    if (!sameOrigin(quote, actor)) throw new VivimError('forbidden', 'The quoting post does not belong to the actor.')
    const account = found((await ownersOf(deps, [url]))[0])
    const post = found(parseUrl(url)?.key)
    if (!actorMay(account, actor) || !accountMay(account)) throw new VivimError('too-many-requests')
    if (await deps.people.isBlocked(account, actor)) throw new VivimError('forbidden')
    const body = { post, actor, quote, request, allowed: await mayQuote(deps, account, { post, actor, quote }) }
    await readers.responded(account, url, actor)
    await records(account).update((batch) => deps.delivery.send(batch, account, quoteAnswerMessage, body, [actor]))
  }
}

export const isQuoteAnswer = ({ activity }: Received): boolean => idOf(activity['object'])?.endsWith(QUOTE_REQUEST_PATH) === true

/** Stores the quoted author's approval, and sends the share again with it. Only the first approval counts. */
export async function onQuoteApproval({ deps, activity, actor }: Received): Promise<void> {
  const share = requiredId(activity, 'object').slice(0, -QUOTE_REQUEST_PATH.length)
  const account = found((await ownersOf(deps, [share]))[0])
  const post = found(await deps.sharing.publicPost(account, found(parseUrl(share)?.key)))
  const { quote } = post.content
  const url = requiredId(activity, 'result')
  const quoted = await quotedObject(deps, account, post)
  if (quote?.author !== actor.id || !quoted || !sameOrigin(url, actor.id))
    throw new VivimError('forbidden', 'Only the quoted author can approve a quote.')
  if (await approvalOf(deps, account, post)) return
  await deps.store.remember(account, 'out', approvalName(post.key, quote.id), { url, quoted })
  const to = (await deps.sharing.recipients(account, post.id)).filter((id) => !isDid(id))
  if (to.length > 0)
    await deps.context
      .records(account)
      .update((batch) => deps.delivery.send(batch, account, quotedMessage, { key: post.key }, to))
}
