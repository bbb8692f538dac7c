/** Restores starred answers and passages from a VIVIM export. */
import { createRecords } from '../../../base/records/index.ts'
import type { Writer } from '../../../base/writer.ts'
import { type ConversationId, messageIdOf, toBase32, unitIdOf } from '../../../contract/ids.ts'
import type { PersonalRecord, StarredPart } from '../../../ports/intake.ts'
import { type PartId, starred } from '../../bookmarks/index.ts'
import { conversationIdFor, messageKeyFor } from '../../conversations/index.ts'
import type { AnnotationDeps } from './annotations.ts'

/** A star that exists stays as it is. */
export async function restoreStars(
  { account, reader, keys, writer }: AnnotationDeps & { writer: Pick<Writer, 'append'> },
  { conversation, stars = [] }: PersonalRecord,
): Promise<void> {
  if (!conversation || stars.length === 0) return
  const id = toBase32(conversationIdFor(account.did, conversation.source, conversation.key)) as ConversationId
  function idOf({ message, unit }: StarredPart): PartId {
    const whole = messageIdOf(id, Buffer.from(messageKeyFor(message), 'hex'))
    return unit === undefined ? whole : unitIdOf(whole, unit)
  }
  const records = createRecords({ reader, account: account.id, keys: () => keys, append: (...args) => writer.append(...args) })
  await records.update(async (batch) => {
    for (const { rest, time, ...first } of stars) {
      const target = idOf(first)
      if (!(await batch.get(starred, target))) batch.put(starred, target, { target, rest: rest.map(idOf), time })
    }
  })
}
