/** Summarizes who has a share or a message. */
import { type DeliveryState, MAX_OUTSTANDING_LISTED } from '../../contract/api/social/delivery.ts'
import type { Did } from '../../contract/ids.ts'
import type { Outstanding } from '../../network/delivery/index.ts'
import type { People } from './types.ts'

/** The first of these that applies to any recipient is the state of the whole. */
const precedence = ['waiting', 'on-its-way', 'failed'] as const

/** Null without recipients. */
export async function deliveryStateOf(
  people: Pick<People, 'person'>,
  account: Did,
  recipients: readonly string[],
  outstanding: ReadonlyMap<string, Outstanding>,
): Promise<DeliveryState | null> {
  if (recipients.length === 0) return null
  const lacking = recipients
    .flatMap((id) => {
      const found = outstanding.get(id)
      return found ? { id, ...found } : []
    })
    .sort((a, b) => precedence.indexOf(a.state) - precedence.indexOf(b.state))
  const listed = lacking.slice(0, MAX_OUTSTANDING_LISTED)
  return {
    state: lacking[0]?.state ?? 'delivered',
    total: recipients.length,
    delivered: recipients.length - lacking.length,
    outstanding: await Promise.all(
      listed.map(async ({ id, ...rest }) => ({ person: await people.person(account, id), ...rest })),
    ),
  }
}
