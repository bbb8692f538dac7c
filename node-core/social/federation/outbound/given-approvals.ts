/** Remembers the quotes that the account approved, and tells their authors when an approval lapses (FEP-044f). */
import { z } from 'zod'
import { withAllowance } from '../../../base/allowance.ts'
import { createCache } from '../../../base/cache/index.ts'
import type { Did } from '../../../contract/ids.ts'
import { defineMessage, type Outgoing } from '../../../network/delivery/index.ts'
import { blockMessage } from '../../people/index.ts'
import { postDelete, postIdOf, postUpdate } from '../../sharing/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { authorizationUrl, mayQuote, type Quote, quoteFields } from '../quotes.ts'

const MAX_APPROVALS = 20_000
const PER_COMMIT = 100

/** `url` is the approval's id, which holds the address that the account had then. */
const givenApproval = quoteFields.extend({ url: z.string() })
/** Withdraws the approval of a quote. A type that ends in "delete" passes a block. @since 0.4.0 */
export const approvalDeleteMessage = defineMessage('federation.approval-delete', 'person', givenApproval, {
  allowance: 'protective',
})

export interface GivenApprovals {
  add(account: Did, quote: Quote): Promise<void>
  /** Queues a Delete for each approval that `message` may have ended, if it has. */
  review(message: Outgoing, to: string): Promise<void>
}

/** Only an edit, a deletion or a block can end a quote's approval, so only they trigger a check. */
function concernedBy({ account, type, body }: Outgoing, to: string): string | undefined {
  if (type === blockMessage.type) return to
  // The body was validated when it was queued.
  return type === postUpdate.type || type === postDelete.type
    ? `${postIdOf(account, (body as { key: string }).key)} ${hostOf(to)}`
    : undefined
}
const hostOf = (actor: string): string => new URL(actor).host

export function createGivenApprovals(deps: BridgeDeps): GivenApprovals {
  const { clock, records } = deps.context
  const given = createCache<z.output<typeof givenApproval>>(deps.context, {
    name: 'federation.given-approvals',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    groups: ({ post, actor }) => [`${post} ${hostOf(actor)}`, actor],
    limits: () => ({ items: MAX_APPROVALS, bytes: 20_000_000 }),
  })
  const keyOf = ({ post, actor, quote }: Quote): string => JSON.stringify([post, actor, quote])

  return {
    add: (account, { post, actor, quote }) =>
      given.put(account, keyOf({ post, actor, quote }), {
        post,
        actor,
        quote,
        url: authorizationUrl(deps, account, { post, actor, quote }),
      }),
    async review(message, to) {
      const { account } = message
      const group = concernedBy(message, to)
      if (!group || (await given.isEmpty(account))) return
      let cursor: string | undefined
      do {
        const { items, next } = await given.list(account, { group, cursor, limit: PER_COMMIT })
        const stands = await Promise.all(items.map((approval) => mayQuote(deps, account, approval)))
        const lapsed = items.filter((_, at) => !stands[at])
        if (lapsed.length > 0)
          await withAllowance('protective', () =>
            records(account).update((batch) => {
              for (const one of lapsed) deps.delivery.send(batch, account, approvalDeleteMessage, one, [one.actor])
            }),
          )
        // Last, so that a crash can only repeat a Delete.
        for (const one of lapsed) await given.delete(account, keyOf(one))
        cursor = next ?? undefined
      } while (cursor)
    },
  }
}
