/** Permanent deletion: appends a tombstone that lists every chunk to erase. */

import { isVivimError } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import type { Change } from '../../../log/append.ts'
import { REQUIRE_ALL_CHUNKS } from '../projection/apply-edits.ts'
import { digestsOf } from '../projection/clear.ts'
import type { Library } from '../reading/read.ts'
import type { ScopedAccount } from '../reading/scoped.ts'

export interface DeletionDeps {
  library: Library
  append(account: number, changes: readonly Change[]): Promise<unknown>
}

/** Maximum digests per tombstone part, which must itself fit in a chunk. */
const DIGESTS_PER_PART = 5000
/** Maximum attempts when the conversation changes during deletion. */
const MAX_ATTEMPTS = 20

/** Deletes a conversation with its edits, tags and notes. Errors: `not-found`, `conflict`, storage errors. */
export async function deleteConversation(
  { library, append }: DeletionDeps,
  account: ScopedAccount,
  id: ConversationId,
): Promise<Record<string, never>> {
  for (let tries = 1; ; tries++) {
    const { head, row } = await library.find(account, id)
    const chunks = await digestsOf(library.reader, account.id, row.id)
    try {
      await append(account.id, [
        {
          type: 'library.conversation-deleted',
          parts: digestParts(chunks).map((some) => ({ conversation: head.id, incarnation: row.incarnation, chunks: some })),
          prepared: REQUIRE_ALL_CHUNKS,
        },
      ])
      return {}
    } catch (error) {
      if (tries === MAX_ATTEMPTS || !isVivimError(error, 'conflict')) throw error
    }
  }
}

/** Splits digests into chunk-sized groups. Always returns at least one group, possibly empty. */
export function digestParts(chunks: readonly { digest: Uint8Array }[]): Uint8Array[][] {
  const digests = chunks.map((chunk) => chunk.digest)
  const parts = [digests.slice(0, DIGESTS_PER_PART)]
  for (let at = DIGESTS_PER_PART; at < digests.length; at += DIGESTS_PER_PART)
    parts.push(digests.slice(at, at + DIGESTS_PER_PART))
  return parts
}
