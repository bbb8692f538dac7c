/** The size of the log and its notes in a store, and whether a note has been compacted. */
import { lookInto } from '../../kit/store/opened-store.ts'

export interface NoteSize {
  /** Events that say what was written. */
  events: number
  /** Bytes of all pages of the tables and indexes that events, their parts and notes stand in; the search index is not in it. */
  bytes: number
  compacted: boolean
}

export function noteSize(data: string): NoteSize {
  const db = lookInto(data)
  const number = (sql: string): number => Number(db.prepare<[], { n: number | null }>(sql).get()?.n ?? 0)
  try {
    return {
      events: number("SELECT count(*) AS n FROM event WHERE type = 'library.note-written'"),
      bytes: number(`SELECT sum(s.pgsize) AS n FROM dbstat s JOIN sqlite_schema t ON t.name = s.name
        WHERE t.tbl_name IN ('event', 'event_name', 'event_seq', 'chunk', 'chunk_name', 'note', 'said_chunk')`),
      compacted: number("SELECT count(*) AS n FROM event WHERE type = 'library.note-compacted'") > 0,
    }
  } finally {
    db.close()
  }
}
