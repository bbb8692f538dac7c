import type { Did } from '../../contract/ids.ts'
import type { Reader } from '../../ports/storage.ts'

/** The account that a command means if it names none: the operator's, as long as all others belong to invited users. */
export async function defaultAccountOf(reader: Reader): Promise<Did | undefined> {
  const [first, second] = await reader.all<{ did: Did }>(
    'SELECT a.did FROM account a LEFT JOIN hosted_account h ON h.did = a.did WHERE coalesce(h.invited, 0) = 0 LIMIT 2',
  )
  return second ? undefined : first?.did
}
