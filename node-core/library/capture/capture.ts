/** Saves single conversations as imports, so that the import limits, reports and undo apply to them. */
import { text as readText } from 'node:stream/consumers'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { Captured, capture } from '../../contract/api/library/capture.ts'
import { captureLimits } from '../../contract/capture.ts'
import { catalogue, type ErrorCode, VivimError } from '../../contract/errors.ts'
import { type ConversationId, type Did, type ImportId, toBase32 } from '../../contract/ids.ts'
import type { HttpClient } from '../../ports/web.ts'
import { labelsToConfirm } from '../../text/speaker-labels.ts'
import type { ImportJobs } from '../imports/index.ts'
import { fetchShare, linkIn } from './share-links.ts'

interface CaptureDeps {
  jobs: Pick<ImportJobs, 'receive' | 'get' | 'changed' | 'counts'>
  web: Pick<HttpClient, 'request'> & { close(): void }
  importedBy(account: Did, run: ImportId): Promise<ConversationId | undefined>
}
type Bytes = AsyncIterable<Uint8Array> | Iterable<Uint8Array>

/** Browsers stop an extension's worker whose request takes 30 seconds. */
const WAIT_MS = 20_000
const MAX_WAITING = 20

async function* limited(bytes: Bytes): AsyncIterable<Uint8Array> {
  let size = 0
  for await (const piece of bytes) {
    size += piece.length
    if (size > captureLimits.bytes) throw new VivimError('too-large', 'A capture can have 64 MiB. Import an export instead.')
    yield piece
  }
}

/** The prefix fixes the import's format, so an add-only token cannot send an archive or another format's edits. */
async function* wrapped(bytes: Bytes, time: number): AsyncIterable<Uint8Array> {
  yield Buffer.from('{"vivimCapture":')
  yield* limited(bytes)
  yield Buffer.from(`,"time":${time}}`)
}

export function createCapture(
  context: ContextWith<'accountOf' | 'after' | 'clock' | 'config'>,
  { jobs, web, importedBy }: CaptureDeps,
): Feature<typeof capture> {
  async function save(account: Did, name: string, bytes: Bytes, signal: AbortSignal): Promise<Captured> {
    const owner = context.accountOf(account)
    if (jobs.counts(owner).waiting >= MAX_WAITING) throw new VivimError('too-many-requests', 'Too many imports are waiting.')
    const { id } = await jobs.receive(owner, name, wrapped(bytes, context.clock.now()))
    const late = new AbortController()
    const cancelTimer = context.after(WAIT_MS, () => late.abort())
    const until = AbortSignal.any([signal, late.signal])
    while (await jobs.changed(id, until));
    cancelTimer()
    const { record } = await jobs.get(owner, id)
    const run = toBase32(id) as ImportId
    const { error, report, state } = record
    if (error) throw new VivimError(error.code in catalogue ? (error.code as ErrorCode) : 'internal', error.detail)
    if (state === 'cancelled') throw new VivimError('cancelled')
    if (state !== 'done' || !report) return { id: null, import: run, messages: 0, incomplete: false, missingFiles: 0 }
    const conversation = await importedBy(account, run)
    if (!conversation) throw new VivimError('import-damaged', report.conversations.unreadable[0]?.reason)
    return {
      id: conversation,
      import: run,
      messages: report.messages.total,
      incomplete: report.warnings.some(({ code }) => code === 'capture-incomplete'),
      missingFiles: report.attachments.missing,
    }
  }

  return {
    stop: () => web.close(),
    handlers: {
      'extension.info': async () => ({ desktop: context.config.deviceKind === 'desktop' }),
      'extension.check': async () => ({}),
      'extension.capture': (_, { account, body, signal }) => save(account, 'Browser extension', body.bytes, signal),
      async 'captures.paste'({ me }, { account, body, signal }) {
        const text = await readText(limited(body.bytes))
        if (text.trim() === '') throw new VivimError('import-empty')
        const labels = me === undefined ? undefined : labelsToConfirm(text)
        if (me !== undefined && !labels?.includes(me))
          throw new VivimError(
            'bad-request',
            labels ? `me: must be “${labels[0]}” or “${labels[1]}”.` : 'me: no two unknown labels take turns in the text.',
          )
        const link = linkIn(text)
        const captured = link ? await fetchShare(web, link, signal) : { site: 'text', replies: [text], me }
        return await save(account, link ? 'Share link' : 'Pasted text', [Buffer.from(JSON.stringify(captured))], signal)
      },
    },
  }
}
