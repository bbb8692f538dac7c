/** Summarizes who has a share, a reply or a chat message. */
import { type DeliveryState, MAX_OUTSTANDING_LISTED } from '../../contract/api/social/delivery.ts'
import type { Did } from '../../contract/ids.ts'
import type { RecipientState } from '../../network/delivery/index.ts'
import type { People } from './types.ts'

/** The first of these that applies to any recipient is the state of the whole. */
const precedence = ['waiting', 'on-its-way', 'failed'] as const

export const WAITING: RecipientState = { state: 'waiting', error: null }
export const DELIVERED: RecipientState = { state: 'delivered', error: null }

/**
 * Null without recipients. `leftError` is the refusal by which a member says that they have left, which the member list does
 * not show while its owner is away. Such a person is no longer a recipient, unless nobody else is.
 */
export async function deliveryStateOf(
  people: Pick<People, 'person'>,
  account: Did,
  recipients: ReadonlyMap<string, RecipientState>,
  leftError?: string,
): Promise<DeliveryState | null> {
  if (recipients.size === 0) return null
  const staying = [...recipients].filter(([, { error }]) => error !== leftError)
  const counted = staying.length > 0 ? staying : [...recipients]
  const lacking = counted
    .flatMap(([id, { state, error, overdue }]) =>
      state === 'delivered' ? [] : { id, state, error, ...(overdue && { overdue }) },
    )
    .sort((a, b) => precedence.indexOf(a.state) - precedence.indexOf(b.state))
  const pending = lacking.filter(({ state }) => state !== 'failed')
  const listed = lacking.slice(0, MAX_OUTSTANDING_LISTED)
  return {
    state: lacking[0]?.state ?? 'delivered',
    ...(pending.length > 0 && pending.every(({ overdue }) => overdue) && { overdue: true }),
    total: counted.length,
    delivered: counted.length - lacking.length,
    outstanding: await Promise.all(
      listed.map(async ({ id, ...rest }) => ({ person: await people.person(account, id), ...rest })),
    ),
  }
}
