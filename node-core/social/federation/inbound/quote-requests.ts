/** Answers requests to quote one of the node's shares. */
import { VivimError } from '../../../contract/errors.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import type { BridgeDeps } from '../deps.ts'
import { found, ownersOf } from '../local.ts'
import { mayQuote, quoteAnswerMessage } from '../quotes.ts'
import { parseUrl } from '../urls.ts'
import { sameOrigin } from '../vocabulary.ts'
import { type Received, requiredId } from './received.ts'

/** Each answer passes through the log, so strangers get a limited number. */
const ANSWERS_PER_HOUR = { account: 200, actor: 20 }

export function createQuoteRequests(deps: BridgeDeps): (received: Received) => Promise<void> {
  const { clock, records } = deps.context
  const [accountMay, actorMay] = [
    createRateLimiter(clock, ANSWERS_PER_HOUR.account),
    createRateLimiter(clock, ANSWERS_PER_HOUR.actor),
  ]
  return async ({ activity, actor: { id: actor }, id: request }) => {
    const [url, quote] = [requiredId(activity, 'object'), requiredId(activity, 'instrument')]
    if (!sameOrigin(quote, actor)) throw new VivimError('forbidden', 'The quoting post does not belong to the actor.')
    const account = found((await ownersOf(deps, [url]))[0])
    const post = found(parseUrl(url)?.key)
    if (!actorMay(account, actor) || !accountMay(account)) throw new VivimError('too-many-requests')
    if (await deps.people.isBlocked(account, actor)) throw new VivimError('forbidden')
    const body = { post, actor, quote, request, allowed: await mayQuote(deps, account, { post, actor, quote }) }
    await records(account).update((batch) => deps.delivery.send(batch, account, quoteAnswerMessage, body, [actor]))
  }
}
