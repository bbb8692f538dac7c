/**
 * Attachments. The recipient's node fetches a file from its sender in pieces, each encrypted under a key that only the MLS
 * message carries. Captured pieces are therefore as safe as the captured message.
 */

import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { withAllowance } from '../../base/allowance.ts'
import { chatLimits } from '../../contract/api/social/chats.ts'
import type { FileCheck } from '../../contract/api/social/shares.ts'
import { inertTypes } from '../../contract/api/store.ts'
import { backoff } from '../../contract/backoff.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import type { Download, UploadBody } from '../../contract/method.ts'
import { NONCE_BYTES, openBox, sealBox } from '../../contract/social/share-package.ts'
import type { SendOptions } from '../../network/delivery/index.ts'
import { readAtMost } from '../../util/bytes.ts'
import { createLocks } from '../../util/lock.ts'
import { checkAttachment, prepareAttachment } from '../redaction/index.ts'
import { chatRecords, fetchRecords, isFor, messageRecords, type StoredMessage } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { PIECE_BYTES, pieceRequest } from './wire.ts'

export const OPAQUE = 'application/octet-stream'
const RETRY_DELAYS = { first: 2000, most: 30 * 60_000 }
const GIVE_UP_MS = 30 * 86_400_000
const FETCHES_PER_RUN = 200

const requestsFor = ({ id: message, chat }: StoredMessage, index: number, size: number) =>
  Array.from({ length: Math.ceil(size / PIECE_BYTES) }, (_, piece) => ({ chat, message, index, piece }))

/** The requests for a message's files, unless they are larger together than one file may be. Recipients ask for those. */
export function piecesOf(message: StoredMessage): NonNullable<SendOptions['answers']> {
  if (message.files.reduce((sum, { size }) => sum + size, 0) > chatLimits.fileBytes) return []
  return message.files
    .flatMap(({ size }, index) => requestsFor(message, index, size))
    .map((body) => ({ kind: pieceRequest, body }))
}

export type Files = ReturnType<typeof createFiles>

export function createFiles(deps: MessagesDeps, stopping: AbortSignal) {
  const { records, blobs, clock, random } = deps.context
  const { delivery } = deps
  const exclusive = createLocks()
  /** By account and sender. */
  const backoffs = new Map<string, { until: number; failures: number }>()
  const purposeOf = (message: string, index: number, piece: number): string => `chat-file/${message}/${index}/${piece}`

  delivery.answer(pieceRequest, async ({ account, from, body: { chat: id, message: key, index, piece } }) => {
    const chat = await records(account).get(chatRecords, id)
    const message = await records(account).get(messageRecords, key)
    const file = message?.files[index]
    const allowed = chat && message?.chat === id && message.from === account && isFor(chat, message, from)
    const start = piece * PIECE_BYTES
    if (!allowed || !file?.blob || start >= file.size) throw new VivimError('not-found')
    if ((await blobs.size(account, file.blob)) === undefined) throw new VivimError('blob-awaited')
    const plain = await buffer(blobs.read(account, file.blob, { start, end: Math.min(file.size, start + PIECE_BYTES) }))
    return { box: await sealBox(file.key, purposeOf(key, index, piece), plain, random(NONCE_BYTES)) }
  })

  async function* pieces(account: Did, message: StoredMessage, index: number, { key, size }: { key: string; size: number }) {
    const requests = requestsFor(message, index, size)
    let piece = 0
    try {
      for await (const { box } of delivery.requestEach(account, message.from, pieceRequest, requests, stopping)) {
        const plain = await openBox(key, purposeOf(message.id, index, piece), box)
        if (plain.length !== Math.min(PIECE_BYTES, size - piece++ * PIECE_BYTES)) throw new VivimError('package-invalid')
        yield plain
      }
    } catch (error) {
      // All files are asked for now, because each round through the mailboxes can take days.
      for (const [at, file] of isVivimError(error, 'peer-unreachable') ? message.files.entries() : [])
        if (!file.blob) await delivery.requestLater(account, message.from, pieceRequest, requestsFor(message, at, file.size))
      throw error
    }
  }

  /** Returns the file of an accepted message, after fetching it if necessary. */
  const fetchFile = (account: Did, id: string, index: number) =>
    exclusive(`${account} ${id} ${index}`, async () => {
      const message = await records(account).get(messageRecords, id)
      const file = message?.files[index]
      if (!message || !file) throw new VivimError('not-found')
      if (file.blob) return { ...file, blob: file.blob }
      const { id: blob } = await blobs.put(account, Readable.from([await buffer(pieces(account, message, index, file))]))
      await records(account).update(async (batch) => {
        const current = await batch.get(messageRecords, id)
        if (!current) return
        const files = current.files.with(index, { ...file, blob })
        batch.put(messageRecords, id, { ...current, files })
        if (files.every((one) => one.blob)) batch.delete(fetchRecords, id)
      })
      return { ...file, blob }
    })

  /** Returns the time of the next attempt. */
  async function prefetch(account: Did, id: string): Promise<number> {
    const message = await records(account).get(messageRecords, id)
    const sender = `${account} ${message?.from}`
    const { until = 0, failures = 0 } = backoffs.get(sender) ?? {}
    if (until > clock.now()) return until
    try {
      for (const index of message?.files.keys() ?? []) await fetchFile(account, id, index)
      backoffs.delete(sender)
    } catch (error) {
      if (stopping.aborted) return Infinity
      if (!isVivimError(error)) throw error
      if (error.retryable && message && message.time > clock.now() - GIVE_UP_MS) {
        const next = clock.now() + backoff(RETRY_DELAYS, failures + 1)
        backoffs.set(sender, { until: next, failures: failures + 1 })
        return next
      }
    }
    // After a final error, opening the file tries again and shows the error.
    await records(account).update((batch) => batch.delete(fetchRecords, id))
    return Infinity
  }

  return {
    /** Fetches the files that are still with their senders. Returns the time of the next attempt. */
    async prefetchAll(account: Did): Promise<number> {
      let next = Infinity
      for (const { key } of (await records(account).list(fetchRecords, { limit: FETCHES_PER_RUN })).items)
        if (!stopping.aborted) next = Math.min(next, await withAllowance('content', () => prefetch(account, key)))
      return next
    },
    /** Ends the back-off for a sender who is evidently online. */
    heardFrom: (account: Did, from: Did): void => void backoffs.delete(`${account} ${from}`),
    async upload(account: Did, body: UploadBody): Promise<{ blob: BlobId; size: number; mime: string; check: FileCheck }> {
      const tooLarge = () => new VivimError('too-large', 'An attachment can be at most 32 MiB.')
      const given = await readAtMost(body.bytes, chatLimits.fileBytes, tooLarge)
      const file = prepareAttachment(given)
      const check = await checkAttachment(file)
      const { id: blob, size } = await blobs.put(account, Readable.from([file.bytes]))
      return { blob, size, mime: file.mime, check }
    },
    /** A stored file without its metadata. A caller can name any blob, such as a photo from the library. */
    async stripped(account: Did, blob: BlobId): Promise<{ id: BlobId; size: number }> {
      const stored = await buffer(blobs.read(account, blob))
      const { bytes } = prepareAttachment(stored)
      return stored.equals(bytes) ? { id: blob, size: stored.length } : await blobs.put(account, Readable.from([bytes]))
    },
    async download(account: Did, message: string, index: number): Promise<Download> {
      const { blob, name, mime } = await fetchFile(account, message, index)
      const size = await blobs.size(account, blob)
      if (size === undefined) throw new VivimError('blob-awaited')
      return {
        mediaType: inertTypes.find((type) => type === mime) ?? OPAQUE,
        size,
        filename: name,
        open: (range, signal) => blobs.read(account, blob, range, signal),
      }
    },
  }
}
