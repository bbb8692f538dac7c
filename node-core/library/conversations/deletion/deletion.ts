/** Permanent deletion: appends a tombstone that lists every chunk to erase. */

import { isVivimError } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import type { Change } from '../../../log/append.ts'
import { REQUIRE_ALL_CHUNKS } from '../projection/apply-edits.ts'
import { digestsOf } from '../projection/clear.ts'
import type { Library } from '../reading/read.ts'
import type { ScopedAccount } from '../reading/scoped.ts'
import type { VisibleConversation } from '../reading/visible.ts'

export interface DeletionDeps {
  library: Library
  append(account: number, changes: readonly Change[]): Promise<unknown>
}

/** Maximum digests per tombstone part, which must itself fit in a chunk. */
const DIGESTS_PER_PART = 5000
/** Maximum attempts when the conversation changes during deletion. */
const MAX_ATTEMPTS = 20

/**
 * Deletes what `find` gives, with its edits, tags and notes, in one transaction. Each conversation gets an event of its own,
 * because a restore by 0.10.0 reads only a tombstone's first part. Errors: `conflict`, storage errors.
 */
export async function deleteConversations(
  { library, append }: DeletionDeps,
  account: ScopedAccount,
  find: () => Promise<VisibleConversation[]>,
): Promise<ConversationId[]> {
  for (let tries = 1; ; tries++) {
    const found = await find()
    const tombstones: Change[] = []
    for (const { head, row } of found) {
      const chunks = await digestsOf(library.reader, account.id, row.id)
      tombstones.push({
        type: 'library.conversation-deleted',
        parts: digestParts(chunks).map((some) => ({ conversation: head.id, incarnation: row.incarnation, chunks: some })),
        prepared: REQUIRE_ALL_CHUNKS,
      })
    }
    try {
      await append(account.id, tombstones)
      return found.map(({ id }) => id)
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
