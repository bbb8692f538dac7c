/** Decides which sessions of an import need no whole read, and remembers those that had one. */
import { DAY } from '../../../contract/durations.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import { subjectIn, TITLE_WITHIN } from '../../conversations/index.ts'
import { baseName } from '../formats/detect.ts'
import { obj } from '../formats/fields.ts'
import type { ExportFile, Format, ImportItem, LineLinks, Links, OnLine } from '../formats/format.ts'
import { formats } from '../formats/index.ts'
import { isSessionFile, type SessionFile } from '../reading/export-file.ts'
import { activePath } from '../rules.ts'
import type { Finding, Tally } from '../tally.ts'
import { type AppendedDeps, importAppended } from './appended.ts'
import { advance, type Checkpoint, hasOnlyGrown } from './checkpoint.ts'
import type { SessionRecord, SessionRecords } from './store.ts'

/** A checkpoint takes a second pass over the file, so small sessions and old ones get none. */
const CHECKPOINT = { fromBytes: 64 * 1024, ageMs: 7 * DAY }
const SAVED_TOGETHER = 200

interface Deps extends AppendedDeps {
  records: SessionRecords
  now: number
  signal: AbortSignal
}
interface Known {
  record: SessionRecord
  contributions: number
  format: Format
  file: SessionFile
  files: ExportFile[]
}
type Read = Pick<SessionRecord, 'stored' | 'counts' | 'shapes'> & { findings: readonly Finding[] }

const stateOf = ({ size, version }: ExportFile): string => `${size}/${version?.stamp}`
const statesOf = (files: readonly ExportFile[]): SessionRecord['files'] => files.map((file) => [file.local ?? '', stateOf(file)])
/** The whole read reports what is wrong with a file. */
const ifReadable = <T>(work: Promise<T>): Promise<T | undefined> => work.catch(ignoreErrors('import-damaged', 'not-found'))

export function knownSessions(deps: Deps, all: readonly ExportFile[]) {
  const { records, intake, signal } = deps
  const sessionFormats = formats.filter(({ sessions }) => sessions)
  const byPath = new Map(all.map((file) => [file.local, file]))
  const indexes = new Map(
    sessionFormats.map((format) => [
      format,
      all
        .filter(({ path }) => baseName(path) === format.sessions?.index)
        .map(stateOf)
        .join(),
    ]),
  )
  const unsaved: SessionRecord[] = []
  const advanced = new Map<string, Checkpoint>()
  /** The links of the file that was read last. */
  let parsed: { path: string; format: Format; links: LineLinks[] } | undefined
  const isGrowing = ({ size, version }: SessionFile): boolean =>
    size >= CHECKPOINT.fromBytes && deps.now - version.modified < CHECKPOINT.ageMs

  /** The session whose main file this is, if none of its other files has changed. */
  async function find(file: SessionFile): Promise<Known | undefined> {
    const found = await records.find(file.local)
    const format = sessionFormats.find(({ name }) => name === found?.record.format)
    if (!found || !format) return undefined
    const { record } = found
    if ((indexes.get(format) || record.index) !== record.index || (record.hasOldFindings && !deps.isWatched)) return undefined
    const files = record.files.flatMap(([path, state], at) => {
      const one = byPath.get(path)
      return one && (at === 0 || stateOf(one) === state) ? one : []
    })
    return files.length === record.files.length ? { ...found, format, file, files } : undefined
  }

  async function update(known: Known): Promise<boolean> {
    const { file, files, format, record } = known
    if (!record.checkpoint || !format.sessions || !(await hasOnlyGrown(file, record.checkpoint, signal))) return false
    const next = await advance(file, format.sessions.lineLinks(files.length > 1), signal, record.checkpoint)
    if (next) advanced.set(file.local, next.checkpoint)
    const changes = next?.isIndependent && (await importAppended(deps, known, record.checkpoint))
    if (!changes) return false
    known.record = { ...record, ...changes, files: statesOf(files), checkpoint: next.checkpoint }
    // Storing the growth has vouched for the rest.
    known.contributions = 0
    unsaved.push(known.record)
    return true
  }

  async function linksOf(files: readonly ExportFile[], { sessions }: Format): Promise<Links> {
    const links: Links[] = []
    for (const file of files) links.push((sessions && (await ifReadable(sessions.linksOf(file)))) ?? { has: [], needs: [] })
    return { has: links.flatMap(({ has }) => has), needs: [...new Set(links.flatMap(({ needs }) => needs))] }
  }

  async function findCurrent(): Promise<Set<Known>> {
    const current = new Set<Known>()
    for (const file of all.filter(isSessionFile)) {
      const known = await find(file)
      if (known) current.add(known)
    }
    const holders = Map.groupBy(
      [...current].flatMap((known) => known.record.links.has.map((key) => ({ key, known }))),
      ({ key }) => key,
    )
    /** A file's dependencies are read whole with it. */
    function drop(needs: readonly string[]): void {
      const keys = new Set(needs)
      for (const key of keys) {
        for (const { known } of holders.get(key) ?? [])
          if (current.delete(known)) for (const more of known.record.links.needs) keys.add(more)
        holders.delete(key)
      }
    }
    const listed = new Set([...current].flatMap(({ files }) => files))
    const others = all.filter((file) => !listed.has(file))
    const present = new Set([...current].map(({ format }) => format))
    for (const format of present) drop((await linksOf(others, format)).needs)
    for (const known of current) {
      if (stateOf(known.file) === known.record.files[0]?.[1] || (await ifReadable(update(known)))) continue
      current.delete(known)
      drop((await linksOf(known.files, known.format)).needs)
    }
    return current
  }

  async function save(): Promise<void> {
    await intake.flush()
    while (unsaved.length > 0) await records.save(unsaved.splice(0, SAVED_TOGETHER))
  }

  return {
    save,

    onLineOf(file: ExportFile, format: Format): OnLine | undefined {
      parsed = undefined
      if (!format.sessions || !isSessionFile(file) || !isGrowing(file) || advanced.has(file.local)) return undefined
      const linksOfLine = format.sessions.lineLinks(false)
      const links: LineLinks[] = []
      parsed = { path: file.local, format, links }
      return (number, value) => {
        const line = obj(value)
        // A first checkpoint has no earlier lines, so what a line needs does not matter.
        if (line) links[number - 1] = { ...linksOfLine(line), needs: [] }
      }
    },

    /** Imports appended lines, and reports each session that is then current. Returns all files, with `readBy` set on theirs. */
    async skip(tally: Tally): Promise<ExportFile[]> {
      const readers = new Map<ExportFile, Format>()
      for (const { record, contributions, format, files } of await findCurrent()) {
        signal.throwIfAborted()
        if (contributions > 0) await intake.vouch(record.stored.local, contributions)
        for (const { type, file, place, reason } of record.findings)
          tally.note({ type, ref: `${files[file]?.path}${place}`, reason })
        tally.addShapes(format.source, record.shapes)
        tally.count(record.counts)
        for (const file of files) readers.set(file, format)
      }
      return all.map((file) => {
        const readBy = readers.get(file)
        return readBy ? { ...file, readBy } : file
      })
    },

    /** `findings` may include those of other files. */
    async remember(
      item: Extract<ImportItem, { type: 'conversation' }>,
      format: Format,
      { findings, ...read }: Read,
    ): Promise<void> {
      const { files = [], conversation } = item
      const [file] = files
      if (!file || !isSessionFile(file) || !format.sessions || files.some(({ version }) => !version)) return
      const own = findings.flatMap(({ ref, type, reason }) => {
        const at = files.findIndex(({ path }) => ref.startsWith(path))
        return at < 0 ? [] : { type, reason, file: at, place: ref.slice(files[at]?.path.length) }
      })
      // In a continued session, the first prompt decides how every later one is read.
      const mayGrow = isGrowing(file) && !conversation.extra?.['continuedFrom']
      const lines = parsed?.path === file.local && parsed.format === format ? parsed.links : []
      const checkpoint = mayGrow
        ? (advanced.get(file.local) ??
          (await ifReadable(advance(file, format.sessions.lineLinks(files.length > 1), signal, undefined, lines)))?.checkpoint)
        : undefined
      const links = await linksOf(files, format)
      const path = checkpoint ? activePath(conversation).filter(({ hidden }) => !hidden) : []
      unsaved.push({
        ...read,
        format: format.name,
        files: statesOf(files),
        index: indexes.get(format) ?? '',
        links,
        findings: own,
        checkpoint,
        isNamed: path.length >= TITLE_WITHIN || subjectIn(path) !== undefined,
      })
      if (unsaved.length >= SAVED_TOGETHER) await save()
    },
  }
}
