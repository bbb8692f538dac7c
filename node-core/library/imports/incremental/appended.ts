/**
 * Imports the lines that were appended to a session. The format's ordinary reader reads the last turn twice, without and with
 * them, and the difference is applied to the stored conversation.
 */
import { isDeepStrictEqual } from 'node:util'
import type { JsonObject } from '../../../contract/content.ts'
import { MINUTE } from '../../../contract/durations.ts'
import { originsOf } from '../../../contract/library/origins.ts'
import type { Growth, Intake } from '../../../ports/intake.ts'
import { finishConversation } from '../finish.ts'
import { arr, num, obj } from '../formats/fields.ts'
import type { ExportFile, Format, FormatContext, ImportItem } from '../formats/format.ts'
import { listFolders } from '../origins.ts'
import { bytesBetween, exportFile, isSessionFile, memoryFile, type SessionFile } from '../reading/export-file.ts'
import { jsonOf } from '../reading/json.ts'
import { elementLimit } from '../reading/limits.ts'
import { addCounts, countConversation } from '../rules.ts'
import type { Checkpoint } from './checkpoint.ts'
import type { SessionRecord } from './store.ts'

/** A longer end is not worth reading twice. */
const MAX_END_BYTES = 16 * 1024 * 1024
/** After this long, a half-written line is taken for the end of a killed session. */
const WRITING_MS = MINUTE

/** Leaves out a last line that is still being written. */
export async function withoutOpenLine(file: ExportFile, now: number): Promise<ExportFile> {
  if (!isSessionFile(file) || now - file.version.modified > WRITING_MS) return file
  for (let length = 1024; length <= elementLimit; length *= 16) {
    const start = Math.max(0, file.size - length)
    const end = await bytesBetween(file, start, file.size)
    const whole = end.lastIndexOf('\n') + 1
    if (whole === 0 && start > 0) continue
    // A zero byte follows a line break in UTF-16.
    if (whole === 0 || !end[whole] || jsonOf(end.subarray(whole)) !== undefined) break
    const size = start + whole
    return { ...file, ...exportFile(file.path, size, (signal, first = size) => file.range(0, Math.min(first, size), signal)) }
  }
  return file
}

export interface AppendedDeps {
  intake: Intake
  contextFor(format: Format): FormatContext
  /** The report of an automatic import may keep the findings of the last whole read. */
  isWatched: boolean
}

/** Returns the record's changes, or nothing if the session must be read whole. */
export async function importAppended(
  { intake, contextFor, isWatched }: AppendedDeps,
  { file, format, record }: { file: SessionFile; format: Format; record: SessionRecord },
  { start, size, lines, header }: Checkpoint,
): Promise<Partial<SessionRecord> | undefined> {
  if (start === 0 || file.size - start > MAX_END_BYTES) return undefined
  const hasHeader = format.sessions?.hasHeader
  const bytes = Buffer.concat([await bytesBetween(file, 0, hasHeader ? header : 0), await bytesBetween(file, start, file.size)])
  const gap = hasHeader ? { at: 2, lines: lines - 1 } : { at: 1, lines }
  const { signal, attach } = contextFor(format)
  let storedIds: ReturnType<Intake['storedIds']> | undefined
  const context: FormatContext = { signal, attach, storedIds: (...key) => (storedIds ??= intake.storedIds(...key)) }

  async function read(length: number) {
    const files = [{ ...memoryFile(file.path, bytes.subarray(0, length)), gap }]
    const items: ImportItem[] = []
    for await (const item of format.read({ name: file.path, files }, context)) items.push(item)
    const [item, other] = items
    if (item?.type !== 'conversation' || other || item.conversation.messages.length === 0) return undefined
    const { findings } = await finishConversation(item, record.isNamed ? { source: format.source } : format, context)
    return { conversation: item.conversation, findings, counts: countConversation(item.conversation) }
  }
  const [before, after] = [await read(bytes.length - (file.size - size)), await read(bytes.length)]
  if (!before || !after || after.conversation.extra?.['continuedFrom']) return undefined
  const hasOldFindings = record.hasOldFindings || !isDeepStrictEqual(before.findings, after.findings)
  const extra = compareExtra(before.conversation.extra, after.conversation.extra)
  if (!extra || (hasOldFindings && !isWatched)) return undefined
  const stored = await intake.grow({ stored: record.stored, before: before.conversation, after: after.conversation, ...extra })
  return stored && { stored, hasOldFindings, counts: addCounts(addCounts(record.counts, after.counts), before.counts, -1) }
}

/** Title lines, folders and counts of progress lines add up. Returns nothing if anything else has changed. */
function compareExtra(before: JsonObject = {}, after: JsonObject = {}): Pick<Growth, 'changeExtra'> | undefined {
  if (isDeepStrictEqual(before, after)) return {}
  const others = ({ titles: _titles, progress: _progress, workedIn: _folders, ...rest }: JsonObject): JsonObject => rest
  if (!isDeepStrictEqual(others(before), others(after))) return undefined
  const titlesOf = ({ titles }: JsonObject) => arr(titles) ?? []
  const countOf = ({ progress }: JsonObject, kind: string): number => num(obj(progress)?.[kind]) ?? 0
  return {
    changeExtra(stored, project) {
      const workedIn = listFolders([...originsOf(stored).folders, ...originsOf(after).folders], project)
      const titles = [...titlesOf(stored), ...titlesOf(after).slice(titlesOf(before).length)]
      const counts = Object.keys({ ...obj(stored['progress']), ...obj(after['progress']) }).map((kind) => [
        kind,
        countOf(stored, kind) + countOf(after, kind) - countOf(before, kind),
      ])
      return {
        ...stored,
        ...(workedIn.length > 0 && { workedIn }),
        ...(titles.length > 0 && { titles }),
        ...(counts.length > 0 && { progress: Object.fromEntries(counts) }),
      }
    },
  }
}
