/** Runs an import: detects the format, validates the files and passes conversations to {@link Intake}. */

import type { ImportReport } from '../../contract/api/library/imports.ts'
import type { Source } from '../../contract/content.ts'
import { documentKindOf } from '../../contract/content.ts'
import { ignoreErrors, isVivimError } from '../../contract/errors.ts'
import { importReason } from '../../contract/library/import-reasons.ts'
import type { SpeakerAnswer } from '../../contract/library/speakers.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Intake, PersonalRecord, StoredVersion } from '../../ports/intake.ts'
import { readAccountHolder } from './account-holder.ts'
import { linkCopy } from './authors.ts'
import { finishConversation, isDocument } from './finish.ts'
import type { ExportFile, ExportSource, Format, FormatContext, ImportItem } from './formats/format.ts'
import { withoutOpenLine } from './incremental/appended.ts'
import { knownSessions } from './incremental/known-sessions.ts'
import type { SessionRecords } from './incremental/store.ts'
import { validateSource } from './reading/check.ts'
import { decodeSource } from './reading/encoding.ts'
import type { Upload } from './records.ts'
import { readRoutes, routeFiles } from './routing.ts'
import { countConversation } from './rules.ts'
import { createTally, type Finding } from './tally.ts'
import { confinedIntake, routeUpload } from './uploaded.ts'

export interface RunProgress {
  phase: 'checking' | 'importing'
  bytes: number
  totalBytes: number
  conversations: number
  messages: number
}
/** The report fields that the run produces. The job adds the rest. */
export type RunReport = Pick<
  ImportReport,
  'conversations' | 'messages' | 'attachments' | 'documents' | 'warnings' | 'bytes' | 'holder' | 'notUnderstood'
>

export interface RunDeps {
  source: ExportSource
  answer?: SpeakerAnswer | undefined
  /** The files are from a watched folder, where a session may have no messages yet. */
  isWatched?: boolean
  /** Reads every file whole, and stores only the conversations that are damaged. */
  onlyDamaged?: boolean
  /** Leaves out the conversations that the user has deleted. */
  keepsDeleted?: boolean | undefined
  /** Whether the user deleted it in an account that was later merged into this one. */
  wasDeletedBeforeMerge?: ((...session: Parameters<Intake['keepDeleted']>) => boolean) | undefined
  /** The files have not changed, so it only updates what the library still has of them. */
  isRepair?: boolean
  /** Set for a token's upload. */
  upload?: Upload | undefined
  intake: Intake
  /** Without it, every file is read whole. */
  records?: SessionRecords | undefined
  /** Stores an attachment and returns its blob id. */
  store(bytes: AsyncIterable<Uint8Array>): Promise<string>
  clock: Clock
  onFormat(format: string): void
  onProgress(progress: RunProgress): void
}

/** A session with more findings is not remembered. */
const MAX_SESSION_FINDINGS = 100
/** Minimum milliseconds between progress updates. */
const PROGRESS_EVERY = 100

/** Validates, parses and stores an export. Propagates read errors. Stores no new conversation if validation fails. */
export async function runImport(deps: RunDeps, signal: AbortSignal): Promise<RunReport> {
  try {
    const { upload, intake, clock } = deps
    const confined = upload && {
      intake: confinedIntake(intake, upload, clock.now()),
      records: undefined,
      wasDeletedBeforeMerge: undefined,
    }
    return await importSource({ ...deps, ...confined }, signal)
  } catch (error) {
    // Wait for in-flight writes before reporting that the run ended.
    await deps.intake.abandon()
    throw error
  }
}

async function importSource(
  {
    source: saved,
    answer,
    isWatched = false,
    keepsDeleted,
    wasDeletedBeforeMerge,
    isRepair,
    onlyDamaged,
    upload,
    intake,
    records,
    store,
    clock,
    onFormat,
    onProgress,
  }: RunDeps,
  signal: AbortSignal,
): Promise<RunReport> {
  const tally = createTally()
  const progress: Pick<RunProgress, 'phase' | 'bytes' | 'totalBytes'> = { phase: 'checking', bytes: 0, totalBytes: 0 }
  const tell = throttled(clock, () => onProgress({ ...progress, ...tally.progress() }))
  const contextFor = (format: Format): FormatContext => ({
    signal,
    answer,
    attach: (file: ExportFile) => store((file.original ?? file).stream(signal)),
    holding: (messages) => intake.holding(format.source, messages),
    find: intake.find,
    thread: intake.thread,
    storedIds: intake.storedIds,
    keepDeleted: intake.keepDeleted,
    onLineOf: (file) => known?.onLineOf(file, format),
  })
  const now = clock.now()
  const files: ExportFile[] = []
  for (const file of saved.files)
    files.push((isWatched && (await withoutOpenLine(file, now).catch(ignoreErrors('import-damaged')))) || file)
  const known =
    records && !onlyDamaged ? knownSessions({ records, intake, contextFor, isWatched, now, signal }, files) : undefined
  const source = await decodeSource({ name: saved.name, files: (await known?.skip(tally)) ?? files }, signal)
  const routes = await (upload ? routeUpload : routeFiles)(source, signal, answer)
  onFormat(routes.formats.map(({ name }) => name).join(', '))
  const { bytes, warnings } = await validateSource(source, signal, (done, total) => {
    Object.assign(progress, { bytes: done, totalBytes: total })
    tell()
  })
  const holder = await readAccountHolder(source, signal)
  const skipped = source.files.filter(({ readBy }) => readBy)
  Object.assign(progress, { phase: 'importing', bytes: skipped.reduce((sum, { size }) => sum + size, 0) })
  const read = metered(source, (more) => {
    progress.bytes += more
    tell()
  })
  const ofFiles = [...(saved.skipped ?? []), ...source.warnings, ...warnings].map(
    (fault): Finding => ({ ...fault, type: 'warning' }),
  )
  for (const finding of ofFiles) tally.note(finding)
  /** The findings since the last conversation. */
  const recent: Finding[] = []
  function note(finding: Finding): void {
    tally.note(finding)
    if (recent.length < MAX_SESSION_FINDINGS) recent.push(finding)
  }

  const wasMergedAsDeleted = async (source: Source, key: string): Promise<boolean> =>
    Boolean(wasDeletedBeforeMerge?.(source, key)) && !(await intake.find(source, key))

  async function addPersonal(record: PersonalRecord): Promise<void> {
    if (record.conversation) {
      const { source, key } = record.conversation
      await intake.flush()
      // The notes of a deleted conversation would become notes of their own.
      if ((await intake.isDeleted(source, key)) || (await wasMergedAsDeleted(source, key))) return
    }
    await intake.personal(record)
  }

  async function add(item: Extract<ImportItem, { type: 'conversation' }>, format: Format | undefined): Promise<void> {
    const { ref, conversation } = item
    const { source, key } = conversation
    if (upload && documentKindOf(conversation) === 'memory')
      return note({ type: 'warning', ref, reason: importReason('memory-uploaded') })
    const isStored = async (): Promise<boolean> => (await intake.find(source, key)) !== undefined
    if (onlyDamaged ? !(await intake.needsRepair(source, key)) : isRepair && !(await isStored())) return
    const isDeleted = await intake[keepsDeleted ? 'keepDeleted' : 'isDeleted'](source, key)
    if (keepsDeleted && (isDeleted || (await wasMergedAsDeleted(source, key)))) return tally.countDeleted('deleted')
    const { findings, shapes } = await finishConversation(item, format, intake)
    if (format?.source === 'codex' && (await linkCopy(conversation, intake.findPrompted)) && !(await isStored()))
      return tally.note({ type: 'warning', ref, reason: importReason('copy-skipped') })
    tally.addShapes(conversation.source, shapes)
    let stored: StoredVersion | undefined
    try {
      stored = await intake.add(conversation)
    } catch (error) {
      // These reject only this conversation. Other errors fail the import.
      if (!isVivimError(error, 'import-damaged', 'import-too-large') || !error.fault) throw error
      return note({ type: 'unreadable', ref, reason: error.fault.reason })
    }
    for (const reason of findings) note({ type: 'warning', ref, reason })
    if (isDocument(conversation)) return
    if (isDeleted) tally.countDeleted('restored')
    const counts = countConversation(conversation)
    tally.count(counts)
    if (stored && format?.sessions && recent.length < MAX_SESSION_FINDINGS)
      await known?.remember(item, format, { stored, counts, shapes, findings: [...ofFiles, ...recent] })
    recent.length = 0
  }

  const productive = new Set<Format>()
  let isAccountedFor = isWatched || skipped.length > 0
  for await (const { item, format } of readRoutes(read, routes, contextFor, signal)) {
    signal.throwIfAborted()
    if (onlyDamaged && item.type === 'personal') continue
    if (format && item.type === 'conversation') productive.add(format)
    isAccountedFor ||= item.type !== 'warning' || item.reason.code === 'capture-deleted'
    if (item.type === 'conversation') await add(item, format)
    else if (item.type === 'personal') await addPersonal(item.personal)
    else note(item)
    if (item.type === 'warning' && item.unknown && format) tally.addShapes(format.source, [item.unknown])
    tell()
  }
  if (!isAccountedFor) note({ type: 'unreadable', ref: source.name, reason: importReason('no-conversation') })
  if ([...productive].some((format) => !routes.formats.includes(format)))
    onFormat([...productive].map(({ name }) => name).join(', '))
  await intake.flush()
  await known?.save()
  return { ...(holder.length > 0 && { holder }), ...tally.report(await intake.counts()), bytes }
}

/** Wraps a source to report the bytes read. */
function metered(source: ExportSource, onBytes: (more: number) => void): ExportSource {
  return {
    name: source.name,
    files: source.files.map((file) => ({
      ...file,
      path: file.path,
      size: file.size,
      head: (n) => file.head(n),
      bytes: async (limit, signal) => {
        const bytes = await file.bytes(limit, signal)
        onBytes(bytes.length)
        return bytes
      },
      async *stream(...options) {
        for await (const piece of file.stream(...options)) {
          onBytes(piece.length)
          yield piece
        }
      },
    })),
  }
}

function throttled(clock: Clock, tell: () => void): () => void {
  let last = Number.NEGATIVE_INFINITY
  return () => {
    const now = clock.monotonic()
    if (now - last < PROGRESS_EVERY) return
    last = now
    tell()
  }
}
