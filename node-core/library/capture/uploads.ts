/** Receives the uploads of tokens that read nothing, and lets the user open or undo all that one token has brought. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import type { Uploaded, Uploader, uploads } from '../../contract/api/library/uploads.ts'
import type { ApiToken } from '../../contract/api/tokens.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { type Did, fromBase32, type ImportId, toBase32 } from '../../contract/ids.ts'
import { answerIn } from '../../contract/library/speakers.ts'
import { API_TOKEN_SESSION, type UploadBody } from '../../contract/method.ts'
import type { HttpClient } from '../../ports/web.ts'
import { type Library, states } from '../conversations/index.ts'
import { type ImportJobs, type ImportRecord, isImportUndone } from '../imports/index.ts'
import { closedDownloads, normalRemote, uploaders } from '../projects/index.ts'
import { chatLinkIn, failureOf, wrapped } from './received.ts'
import { fetchShare } from './share-links.ts'
import { changesSince } from './upload-changes.ts'
import { type Admitted, createUploadLimits } from './upload-limits.ts'

interface UploadDeps {
  library: Library
  jobs: Pick<ImportJobs, 'receiveUpload' | 'forgetEarlier' | 'undo'>
  tokensOf(account: Did): Promise<readonly ApiToken[]>
  web: Pick<HttpClient, 'request'> & { close(): void }
}

/** An iOS Shortcut gives up after 25 seconds. */
const WAIT_MS = 20_000
/** A longer body is not a link. */
const LINK_BYTES = 2048
const LISTED_FINDINGS = 20

const countShown = `SELECT count(*) AS conversations FROM import_item i
  JOIN conversation c ON c.account = i.account AND c.id = i.conversation AND c.state = ${states.shown}
  WHERE i.account = ? AND i.import = ?`

const noUploader = (): VivimError => new VivimError('not-found', 'There is no such token with the “upload” scope.')

/** It depends on the file alone. In particular, it does not say whether a conversation was new, known or deleted. */
function answerFor(record: ImportRecord | undefined): Uploaded {
  if (record?.state === 'failed' && record.error) throw failureOf(record.error)
  if (record?.state === 'cancelled') throw new VivimError('cancelled')
  if (record?.state !== 'done') return { state: 'waiting', format: null, unreadable: [] }
  const unreadable = record.report?.conversations.unreadable.slice(0, LISTED_FINDINGS) ?? []
  return { state: 'imported', format: record.format, unreadable }
}

export function createUploads(
  context: ContextWith<'after' | 'clock' | 'failed' | 'random' | 'records' | 'storage'>,
  { library, jobs, tokensOf, web }: UploadDeps,
): Feature<typeof uploads> {
  const { reader, records, accountOf, clock } = context
  const admit = createUploadLimits(clock)

  const isUndone = (account: Did, id: string): Promise<boolean> => isImportUndone(reader, accountOf(account).id, fromBase32(id))

  /** The token's record, with an import that is not undone. A new import is closed to assistants. Error: `not-found`. */
  async function currentIn(batch: RecordBatch, account: Did, token: string): Promise<{ name: string; import: string }> {
    const known = await batch.get(uploaders, token)
    if (known && !(await isUndone(account, known.import))) return known
    const name =
      known?.name ?? (await tokensOf(account)).find(({ id, scopes }) => id === token && scopes.includes('upload'))?.name
    if (name === undefined) throw noUploader()
    const uploader = { name, import: toBase32(context.random(16)) }
    if (known) await batch.delete(closedDownloads, known.import)
    batch.put(closedDownloads, uploader.import, name)
    batch.put(uploaders, token, uploader)
    return uploader
  }

  /** The body, or the chat that it links to. */
  async function* contentOf({ bytes }: UploadBody, admitted: Admitted, signal: AbortSignal): AsyncIterable<Uint8Array> {
    let start: Buffer | undefined = Buffer.alloc(0)
    for await (const piece of bytes) {
      admitted.received(piece.length)
      if (!start) yield piece
      else start = Buffer.concat([start, piece])
      if (!start || start.length <= LINK_BYTES) continue
      yield start
      start = undefined
    }
    const link = start && chatLinkIn(start.toString())
    if (link) yield* wrapped([Buffer.from(JSON.stringify(await fetchShare(web, link, signal)))], clock.now(), false)
    else if (start?.length) yield start
  }

  return {
    stop: () => web.close(),
    handlers: {
      async 'uploads.send'(
        { name: file = 'upload', folder, remote, ...speakers },
        { account, session, permissions, body, signal },
      ) {
        if (!session || !permissions?.includes('upload'))
          throw new VivimError('forbidden', 'This needs a token with the “upload” scope. Without one, use POST /api/v1/imports.')
        const [token, owner, answer] = [session.slice(API_TOKEN_SESSION.length), accountOf(account), answerIn(speakers)]
        const admitted = admit(token, body.size)
        async function receive(): ReturnType<ImportJobs['receiveUpload']> {
          const { name, import: into } = await records(account).update((batch) => currentIn(batch, account, token))
          const upload = { token, into: into as ImportId, file, folder, remote: normalRemote(remote ?? '') }
          return await jobs.receiveUpload(owner, name, contentOf(body, admitted, signal), { answer, upload })
        }
        const { ended } = await receive().catch((error: unknown) => {
          admitted.end()
          throw error
        })
        const settled = ended.then(async (record) => {
          admitted.end(record.report?.bytes)
          // Of a token's failed uploads, only the latest stays in the list of imports.
          if (record.state === 'done' || record.state === 'failed')
            await jobs.forgetEarlier(owner, record).catch(context.failed('forgetting a token’s failed uploads'))
          return record
        })
        const late = Promise.withResolvers<undefined>()
        const cancelTimer = context.after(WAIT_MS, () => late.resolve(undefined))
        return answerFor(await Promise.race([settled, late.promise]).finally(cancelTimer))
      },
      async 'uploads.list'(_, { account }) {
        const items = (await records(account).all(uploaders)).map(async ({ key, value }): Promise<Uploader> => {
          const isOver = await isUndone(account, value.import)
          const shown = await reader.get<{ conversations: number }>(countShown, [accountOf(account).id, fromBase32(value.import)])
          return {
            id: key,
            name: value.name,
            import: value.import as ImportId,
            conversations: isOver ? 0 : (shown?.conversations ?? 0),
            assistants: !isOver && (await records(account).get(closedDownloads, value.import)) === undefined,
          }
        })
        return { items: (await Promise.all(items)).sort((a, b) => a.name.localeCompare(b.name)), next: null }
      },
      async 'uploads.changes'({ token, ...asked }, { account }) {
        const known = await records(account).get(uploaders, token)
        if (!known) throw new VivimError('not-found', 'No such token has sent anything.')
        return await changesSince(library, accountOf(account), fromBase32(known.import), asked)
      },
      async 'uploads.allow'({ token, assistants }, { account }) {
        await records(account).update(async (batch) => {
          const { name, import: id } = await currentIn(batch, account, token)
          if (assistants) await batch.delete(closedDownloads, id)
          else batch.put(closedDownloads, id, name)
        })
        return {}
      },
      async 'uploads.undo'({ token }, { account }) {
        const known = await records(account).get(uploaders, token)
        if (!known) throw new VivimError('not-found', 'No such token has sent anything.')
        const [owner, id] = [accountOf(account), fromBase32(known.import)]
        // Only the computer that received the uploads has a record of their import.
        const undone = await jobs.undo(owner, id).catch(ignoreErrors('not-found'))
        if (!undone) await context.writer.append(owner.id, [{ type: 'imports.undone', parts: [{ import: id }] }])
        return {}
      },
    },
  }
}
