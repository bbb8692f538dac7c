/** Remembers the files that each session was read from. Losing a row costs only a whole read. */
import type { ImportReason } from '../../../contract/library/import-reasons.ts'
import type { UnknownShape } from '../../../contract/library/not-understood.ts'
import type { StoredVersion } from '../../../ports/intake.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Query, Reader } from '../../../ports/storage.ts'
import { contentTag, type StoredRow, states } from '../../conversations/index.ts'
import type { Links } from '../formats/format.ts'
import type { ConversationCounts } from '../rules.ts'
import type { Checkpoint } from './checkpoint.ts'

export interface SessionRecord {
  format: string
  stored: StoredVersion
  /** The main file is first. */
  files: [path: string, state: string][]
  /** The state of the format's index file, if the import had one. */
  index: string
  links: Links
  counts: ConversationCounts
  shapes: UnknownShape[]
  /** `file` is an index of `files`, and `place` follows its path in the report. */
  findings: { type: 'warning' | 'unreadable'; file: number; place: string; reason: ImportReason }[]
  /** Set if the session has grown in a way that changes its findings. */
  hasOldFindings?: boolean
  /** Set if no later prompt can become the title. */
  isNamed: boolean
  checkpoint?: Checkpoint | undefined
}

export interface SessionRecords {
  /** Returns nothing if another version of the node wrote the record, or the conversation has since changed or gone. */
  find(path: string): Promise<{ record: SessionRecord; contributions: number } | undefined>
  /** Call it once their conversations are stored. */
  save(records: readonly SessionRecord[]): Promise<void>
}

interface Deps {
  account: number
  reader: Reader
  keys: AccountKeys
  write(queries: readonly Query[]): Promise<void>
  /** The node's version. */
  version: string
}
type Row = Pick<StoredRow, 'fingerprint' | 'version' | 'contributions'> & { sealed: Uint8Array }

const select = `SELECT s.sealed, c.fingerprint, c.version, c.contributions FROM imported_session s
  JOIN conversation c ON c.account = s.account AND c.id = s.conversation WHERE s.account = ? AND s.name = ? AND c.state = ?`
/** Findings quote the conversation, so one that was deleted meanwhile gets no row. */
const upsert = `INSERT INTO imported_session (account, name, conversation, sealed)
  SELECT account, ?, id, ? FROM conversation WHERE account = ? AND id = ? AND state = ?
  ON CONFLICT (account, name) DO UPDATE SET conversation = excluded.conversation, sealed = excluded.sealed`

export function sessionRecords({ account, reader, keys, write, version }: Deps): SessionRecords {
  const nameOf = (path = ''): Uint8Array => keys.keyed('imported-session', path)
  const associatedData = (name: Uint8Array): string => `imported_session/${account}/${name.toHex()}/sealed`
  return {
    async find(path) {
      const name = nameOf(path)
      const row = await reader.get<Row>(select, [account, name, states.shown])
      if (!row) return undefined
      // Authenticated data that this node wrote, so it needs no validation.
      const [writtenBy, record]: [string, SessionRecord] = JSON.parse(
        Buffer.from(keys.sealer.open(associatedData(name), row.sealed)).toString(),
      )
      return writtenBy === version && record.stored.tag === contentTag(row)
        ? { record, contributions: row.contributions }
        : undefined
    },
    save: (records) =>
      write(
        records.map((record) => {
          const name = nameOf(record.files[0]?.[0])
          const sealed = keys.sealer.seal(associatedData(name), Buffer.from(JSON.stringify([version, record])))
          return { sql: upsert, parameters: [name, sealed, account, record.stored.local, states.shown] }
        }),
      ),
  }
}
