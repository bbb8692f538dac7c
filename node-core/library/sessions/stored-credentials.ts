/** Reads the credentials that were found in a conversation, on any thread. `facts-cache.ts` stores and erases them. */
import { readCached } from '../../base/cache/index.ts'
import { tagOf } from '../../crypto/seal.ts'
import { CREDENTIAL_RULES, type Position, type Secret } from '../../text/found-credentials.ts'
import type { Library, StoredRow, VisibleConversation } from '../conversations/index.ts'

export interface StoredCredentials {
  stamp: string
  /** By ordinal, for every message that was read. They refer to `textsOfParts`. */
  positions: Map<number, Position[]>
  secrets: Secret[]
  certain: string[]
}

export const FACTS_COLLECTION = 'sessions.facts'

/** Rebuilding the library can change ordinals under the same version, but it encrypts the head again. */
export const credentialsStamp = ({ version, head }: Pick<StoredRow, 'version' | 'head'>): string =>
  `${CREDENTIAL_RULES} ${version} ${head && tagOf(head)}`

/** Undefined unless they were found in this version, by today's rules. */
export async function storedCredentials(
  store: Pick<Library, 'reader' | 'keysOf'>,
  { account, row }: Pick<VisibleConversation, 'account' | 'row'>,
): Promise<StoredCredentials | undefined> {
  const stored = await readCached<{ credentials: StoredCredentials }>(store, account, FACTS_COLLECTION, `${row.id}/credentials`)
  return stored?.credentials.stamp === credentialsStamp(row) ? stored.credentials : undefined
}
