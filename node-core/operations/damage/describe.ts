/** Names damaged data for the user. */
import type { DamagedPart } from '../../contract/api/damage.ts'
import { type DamageRow, heldBy } from '../../log/damage/rows.ts'
import type { AccountKeys } from '../../ports/sealer.ts'

function kindOf({ kind, content, pauses }: DamageRow): DamagedPart['kind'] {
  if (kind === 'file' || kind === 'index') return kind
  if (content === 'library.conversations-imported') return 'messages'
  if (!pauses) return content.startsWith('library.') ? 'note' : 'other'
  if (kind !== 'chunk' || content === 'social.recorded') return 'unknown'
  if (/^(account|device)\./.test(content)) return 'device'
  return /[.-](deleted|erased|undone)$/.test(content) ? 'deletion' : 'rule'
}

const names: Record<DamagedPart['kind'], string> = {
  messages: 'Imported messages',
  file: 'A file or long message',
  note: 'A note or an edit',
  rule: 'A setting, such as a Private rule or a block',
  deletion: 'A deletion',
  device: 'A change to your devices',
  unknown: 'An unknown record',
  index: 'The indexes, which are rebuilt after the other parts',
  other: 'Other data',
}

export function describeDamage(account: number, keys: AccountKeys, row: DamageRow): DamagedPart {
  const { conversation = null, title = null, messages = [] } = heldBy(account, keys, row)
  const kind = kindOf(row)
  const what = messages.length > 0 ? `${messages.length} message${messages.length > 1 ? 's' : ''}` : names[kind]
  const places: Partial<Record<DamageRow['kind'], string>> = {
    chunk: kind === 'messages' ? 'of an unknown conversation' : `(${row.content})`,
    event: `(event ${row.place} of the log)`,
    table: `(rows of the table ${row.name})`,
    log: '(the log does not verify)',
  }
  const where = conversation ? `of “${title || 'Untitled'}” (${conversation})` : (places[row.kind] ?? '')
  return { kind, conversation, title, text: `${what} ${where}`.trim() }
}
