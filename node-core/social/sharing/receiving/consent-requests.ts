/** The requests for consent that the account has received. Each ends with its share, even while the share's author is offline. */
import { withAllowance } from '../../../base/allowance.ts'
import { erasingTime } from '../../../base/clock-check.ts'
import type { FeatureHooks } from '../../../base/feature.ts'
import { createHomeTask } from '../../../base/home-task.ts'
import { MINUTE } from '../../../contract/durations.ts'
import { withoutEndedQuote } from '../../../contract/social/post.ts'
import { createOffers, type Offers } from '../../circles/index.ts'
import { consentRequests, type ReceivedRequest } from '../store/collections.ts'
import type { ReceivingServices } from './services.ts'

export function createConsentRequests(deps: Pick<ReceivingServices, 'context' | 'delivery' | 'notifications' | 'people'>): {
  requests: Offers<ReceivedRequest>
  task: FeatureHooks
} {
  const { context, notifications } = deps
  const { clock } = context
  const stored = createOffers(context, deps.people, consentRequests)
  const current = (request: ReceivedRequest | undefined): ReceivedRequest[] =>
    request && (request.expires ?? Infinity) > clock.now()
      ? [{ ...request, content: withoutEndedQuote(request.content, request.quoteExpires, clock.now()) }]
      : []

  const task = createHomeTask(context, {
    name: 'erasing expired consent requests',
    isHome: async () => true,
    watches: [consentRequests.name],
    async run(account) {
      let next = Infinity
      for (const { id, from, expires = Infinity } of await stored.all(account)) {
        if (expires <= clock.now()) await notifications.retract(account, { kind: 'consent-request', from, subject: id })
        if (expires > erasingTime(clock)) next = Math.min(next, expires > clock.now() ? expires : clock.now() + MINUTE)
        else if (await deps.delivery.isHome(account)) await withAllowance('protective', () => stored.delete(account, id))
      }
      return next
    },
  })

  return {
    task,
    requests: {
      ...stored,
      get: async (account, id) => current(await stored.get(account, id))[0],
      all: async (account) => (await stored.all(account)).flatMap(current),
      async put(account, request) {
        await stored.put(account, request)
        // A stranger's request is only cached, so no commit wakes the task.
        if (request.expires !== undefined) await task.openAccount?.(context.accountOf(account))
      },
    },
  }
}
