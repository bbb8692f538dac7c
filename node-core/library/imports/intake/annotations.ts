/** Restores edits, tags and notes from a VIVIM export. Existing values win, so an old export cannot revert changes. */
import type { EventTarget } from '../../../contract/events.ts'
import { type Did, fromBase32 } from '../../../contract/ids.ts'
import type { Change } from '../../../log/append.ts'
import type { PersonalRecord } from '../../../ports/intake.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { firstClient, initialNoteUpdates } from '../../../text/initial-update.ts'
import {
  conversationHash,
  conversationIdFor,
  editBase,
  findRow,
  headOf,
  messageKeyFor,
  noteName,
  rewrite,
  type StoredRow,
  taggingName,
} from '../../conversations/index.ts'

export interface AnnotationDeps {
  account: { id: number; did: Did }
  reader: Reader
  keys: AccountKeys
}

/** Returns events for the record's annotations that are not yet stored. */
export async function annotationChanges(parts: AnnotationDeps, record: PersonalRecord): Promise<Change[]> {
  const { account } = parts
  const id = record.conversation && conversationIdFor(account.did, record.conversation.source, record.conversation.key)
  const row = id && (await findRow(parts.reader, account.id, conversationHash(parts.keys, id)))
  const whole: EventTarget | undefined = id && {
    conversation: id,
    ...(row && row.incarnation > 0 ? { incarnation: row.incarnation } : {}),
  }
  const of = whole && { ...parts, row, id: whole.conversation, whole }
  const changes: Change[] = of ? [...edits(of, record), ...(await tags(of, record))] : []
  return [...changes, ...(await notes(parts, whole, record))]
}

type AnnotationContext = AnnotationDeps & { id: Uint8Array; whole: EventTarget; row: StoredRow | undefined }

function edits({ account, keys, id, row }: AnnotationContext, { edits: edited = {} }: PersonalRecord): Change[] {
  const known = row && headOf(account.id, keys, row)?.edits
  if (!row || !known) return []
  const { title, archived, starred } = edited
  const fresh = {
    ...(title !== undefined && !known.title ? { title } : {}),
    ...(archived !== undefined && !known.archived ? { archived } : {}),
    ...(starred !== undefined && !known.starred ? { starred } : {}),
  }
  if (Object.keys(fresh).length === 0) return []
  return [{ type: 'library.conversation-edited', parts: [{ conversation: id, incarnation: row.incarnation, ...fresh }] }]
}

async function tags({ account, reader, keys, id, whole }: AnnotationContext, record: PersonalRecord): Promise<Change[]> {
  const changes: Change[] = []
  for (const one of record.tags) {
    const target = targetOf(whole, one)
    // Respect the existing tag state, including a removal.
    const known = await reader.get(
      'SELECT 1 FROM tagging t JOIN conversation c ON c.account = t.account AND c.id = t.conversation WHERE t.account = ? AND c.name = ? AND t.name = ?',
      [account.id, conversationHash(keys, id), taggingName(keys, target, one.tag)],
    )
    if (!known) changes.push({ type: 'library.tagged', parts: [{ target, tag: one.tag, on: true }] })
  }
  return changes
}

async function notes(
  { account, reader, keys }: AnnotationDeps,
  whole: EventTarget | undefined,
  record: PersonalRecord,
): Promise<Change[]> {
  const changes: Change[] = []
  for (const one of record.notes) {
    const note = fromBase32(one.id)
    // Deleted notes keep their rows, so they are not restored.
    if (await reader.get('SELECT 1 FROM note WHERE account = ? AND name = ?', [account.id, noteName(keys, note)])) continue
    const target = whole ? targetOf(whole, one) : null
    const written = { ...timestampField('created', one.created), ...timestampField('updated', one.updated) }
    const { edits, fromDeleted } = one
    const base = edits && editBase(note, edits.original)
    // Deterministic, so that two devices importing the same export produce identical updates.
    const updates = base
      ? [base, ...rewrite(base, one.text, firstClient(one.id, one.text))]
      : initialNoteUpdates(one.id, one.text)
    changes.push({
      type: 'library.note-written',
      parts: updates.map((update) => ({
        note,
        target,
        update,
        ...written,
        ...(edits && { edits }),
        ...(fromDeleted && { fromDeleted }),
      })),
    })
  }
  return changes
}

/** Returns the timestamp field, or an empty object if the value is invalid. */
const timestampField = (name: 'created' | 'updated', moment: number | undefined) =>
  moment !== undefined && Number.isSafeInteger(moment) && moment >= 0 ? { [name]: moment } : {}

const targetOf = (whole: EventTarget, { message, unit }: { message?: string; unit?: number }): EventTarget => ({
  ...whole,
  ...(message !== undefined ? { message: Buffer.from(messageKeyFor(message), 'hex') } : {}),
  ...(unit !== undefined ? { unit } : {}),
})
