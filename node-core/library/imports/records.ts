/** Stores import records, one row each. Identifying details are encrypted. */
import { type ImportReport, importStates } from '../../contract/api/library/imports.ts'
import type { Did, ImportId } from '../../contract/ids.ts'
import type { SpeakerAnswer } from '../../contract/library/speakers.ts'
import type { AccountKeys, KeysOf } from '../../ports/sealer.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { type StoredImportReport, upgradeStoredReport } from './findings.ts'

export type ImportState = (typeof importStates)[number]
/** One upload by a token, with what the token said about it. */
export interface Upload {
  token: string
  /** The import that holds all of the token's uploads. */
  into: ImportId
  file: string
  folder?: string | undefined
  /** Without credentials, as `normalRemote` gives it. */
  remote?: string | undefined
}
/** A decrypted import record. */
export interface ImportRecord {
  id: Uint8Array
  state: ImportState
  started: number
  finished: number | null
  conversations: number
  messages: number
  /** Name of the staged file; empty for paths. */
  staged: string
  name: string
  paths: string[]
  /** Base folder of `paths`. */
  within?: string
  /** Set for auto-imports from a watched folder, and for the extension's automatic saves. */
  watched?: true
  /** Set for an export from a downloads folder, which is closed to assistants until the user opens it. */
  download?: true | undefined
  /** Set if unchanged files are read again after an upgrade, or only for their damaged conversations. */
  repair?: true | 'damage'
  /** Names what is read repeatedly: a shared agent session, or a site's open chats. Only its latest such record is kept. */
  session?: string
  /** Who speaks in a text, as the person answered. */
  answer?: SpeakerAnswer | undefined
  /** Its conversations are private from the start. */
  private?: boolean | undefined
  /** The user asked to bring back the deleted conversations in it. Otherwise they are left out. */
  restoresDeleted?: boolean | undefined
  /** Set while a token's upload is imported. When it succeeds, the record of `upload.into` replaces this one. */
  upload?: Upload | undefined
  format: string | null
  report: ImportReport | null
  error: NonNullable<ImportReport['error']> | null
}
export interface ImportOwner {
  id: number
  did: Did
}

interface Row {
  name: Uint8Array
  state: number
  started: number
  finished: number
  conversations: number
  messages: number
  staged: string
  sealed: Uint8Array
}
const columns = 'name, state, started, finished, conversations, messages, staged, sealed'
const hashOf = (keys: AccountKeys, id: Uint8Array): Uint8Array => keys.keyed('import', id)
const associatedData = (account: number, name: Uint8Array): string => `import/${account}/${name.toHex()}/sealed`

/** The statement that stores a run. */
export function putQuery(account: number, keys: AccountKeys, record: ImportRecord): Query {
  const name = hashOf(keys, record.id)
  const { name: title, paths, within, watched, repair, session, answer, format, report, error } = record
  const sealed = keys.sealer.seal(
    associatedData(account, name),
    Buffer.from(
      JSON.stringify({
        id: record.id.toHex(),
        name: title,
        paths,
        within,
        watched,
        repair,
        session,
        answer,
        private: record.private,
        download: record.download,
        upload: record.upload,
        restoresDeleted: record.restoresDeleted,
        format,
        report,
        error,
      }),
    ),
  )
  return {
    sql: `INSERT INTO import (account, ${columns}) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (account, name) DO UPDATE SET state = excluded.state,
      finished = excluded.finished, conversations = excluded.conversations, messages = excluded.messages, staged = excluded.staged, sealed = excluded.sealed`,
    parameters: [
      account,
      name,
      importStates.indexOf(record.state),
      record.started,
      record.finished ?? 0,
      record.conversations,
      record.messages,
      record.staged,
      sealed,
    ],
  }
}

export const deleteQuery = (account: number, keys: AccountKeys, { id }: ImportRecord): Query => ({
  sql: 'DELETE FROM import WHERE account = ? AND name = ?',
  parameters: [account, hashOf(keys, id)],
})

function open(account: number, keys: AccountKeys, row: Row): ImportRecord {
  // Authenticated data that this node wrote, so it needs no validation.
  const inside: Omit<ImportRecord, Exclude<keyof Row, 'name'> | 'id' | 'report'> & {
    id: string
    report: StoredImportReport | null
  } = JSON.parse(Buffer.from(keys.sealer.open(associatedData(account, row.name), row.sealed)).toString())
  return {
    ...inside,
    report: inside.report && upgradeStoredReport(inside.report),
    id: Buffer.from(inside.id, 'hex'),
    state: importStates[row.state] ?? 'failed',
    started: row.started,
    finished: row.finished === 0 ? null : row.finished,
    conversations: row.conversations,
    messages: row.messages,
    staged: row.staged,
  }
}

export async function findImport(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  id: Uint8Array,
): Promise<ImportRecord | undefined> {
  const row = await reader.get<Row>(`SELECT ${columns} FROM import WHERE account = ? AND name = ?`, [account, hashOf(keys, id)])
  return row && open(account, keys, row)
}
/** Newest first. */
export async function listImports(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  limit: number,
  offset: number,
): Promise<ImportRecord[]> {
  const rows = await reader.all<Row>(
    `SELECT ${columns} FROM import WHERE account = ? ORDER BY started DESC, name LIMIT ? OFFSET ?`,
    [account, limit, offset],
  )
  return rows.map((row) => open(account, keys, row))
}
/** Runs in one of the given states. */
export async function importsIn(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  states: readonly ImportState[],
): Promise<ImportRecord[]> {
  const rows = await reader.all<Row>(
    `SELECT ${columns} FROM import WHERE account = ? AND state IN (${states.map(() => '?').join(', ')}) ORDER BY started`,
    [account, ...states.map((state) => importStates.indexOf(state))],
  )
  return rows.map((row) => open(account, keys, row))
}

/** Returns a function that lists the account holders of an account's finished imports. It reads them again only after a change. */
export function createHolders(reader: Reader, keysOf: KeysOf): (account: number) => Promise<string[]> {
  const known = new Map<number, { version: string; holders: string[] }>()
  return async (account) => {
    const sql = 'SELECT count(*) AS runs, max(finished) AS latest FROM import WHERE account = ? AND state = ?'
    const row = await reader.get<{ runs: number; latest: number | null }>(sql, [account, importStates.indexOf('done')])
    if (!row?.runs) return []
    const version = `${row.runs} ${row.latest}`
    const cached = known.get(account)
    if (cached?.version === version) return cached.holders
    const records = await importsIn(reader, account, keysOf(account), ['done'])
    const holders = [...new Set(records.flatMap(({ report }) => report?.holder ?? []))]
    known.set(account, { version, holders })
    return holders
  }
}
