/**
 * Attachments. The recipient's node fetches a file from its sender in pieces, each encrypted under a key that only the MLS
 * message carries. Captured pieces are therefore as safe as the captured message.
 */

import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { withAllowance } from '../../base/allowance.ts'
import { chatLimits } from '../../contract/api/social/chats.ts'
import type { FileCheck } from '../../contract/api/social/share-preview.ts'
import { inertTypes } from '../../contract/api/store.ts'
import { backoff } from '../../contract/backoff.ts'
import { MINUTE, relayRetention } from '../../contract/durations.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import type { Download, UploadBody } from '../../contract/method.ts'
import { NONCE_BYTES, openBox, sealBox } from '../../contract/social/share-package.ts'
import { checkAttachment, prepareAttachment } from '../../library/redaction/index.ts'
import { encodeRequest, type Incoming, type SendOptions } from '../../network/delivery/index.ts'
import { readAtMost } from '../../util/bytes.ts'
import { createLocks } from '../../util/lock.ts'
import { chatRecords, fetchRecords, isFor, messageRecords, type StoredMessage } from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import { PIECE_BYTES, pieceRequest } from './wire.ts'

export const OPAQUE = 'application/octet-stream'
const RETRY_DELAYS = { first: 2000, most: 30 * MINUTE }
const GIVE_UP_MS = relayRetention.address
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

const filesName = (message: string): string => `chat files ${message}`
const missingFiles = (message: StoredMessage) =>
  message.files.flatMap(({ blob, size }, index) => (blob ? [] : [requestsFor(message, index, size)]))

/** A message counts as delivered only with its files. Those of a stranger's request are not fetched before it is accepted. */
export const confirmWithFiles = ({ context, delivery }: MessagesDeps, received: Incoming<{ id: string }>): Promise<void> =>
  delivery.repair.holdReceipt(received, filesName(received.body.id), async () => {
    const message = await context.records(received.account).get(messageRecords, received.body.id)
    return message?.from !== received.from || missingFiles(message).length === 0
  })

export type Files = ReturnType<typeof createFiles>

export function createFiles(deps: MessagesDeps, stopping: AbortSignal) {
  const { records, blobs, clock, random } = deps.context
  const { delivery, reconcile } = deps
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
    for await (const { box } of delivery.requestEach(account, message.from, pieceRequest, requests, stopping)) {
      const plain = await openBox(key, purposeOf(message.id, index, piece), box)
      if (plain.length !== Math.min(PIECE_BYTES, size - piece++ * PIECE_BYTES)) throw new VivimError('package-invalid')
      yield plain
    }
  }

  reconcile.addFiles(async (account) => {
    const { items } = await records(account).list(fetchRecords, { limit: FETCHES_PER_RUN })
    const messages = await records(account).getMany(
      messageRecords,
      items.map(({ key }) => key),
    )
    return messages
      .filter((message) => message !== undefined)
      .flatMap((message) =>
        missingFiles(message).map((bodies) => ({
          author: message.from,
          pieces: bodies.map((body) => encodeRequest({ kind: pieceRequest, body })),
        })),
      )
  })

  /** Returns the file of an accepted message, after fetching it if necessary. */
  const fetchFile = (account: Did, id: string, index: number) =>
    exclusive(`${account} ${id} ${index}`, async () => {
      const message = await records(account).get(messageRecords, id)
      const file = message?.files[index]
      if (!message || !file) throw new VivimError('not-found')
      if (file.blob) return { ...file, blob: file.blob }
      const { id: blob } = await blobs.put(account, Readable.from([await buffer(pieces(account, message, index, file))]))
      const isWhole = await records(account).update(async (batch) => {
        const current = await batch.get(messageRecords, id)
        // The message may have been deleted during the download.
        if (!current?.files[index]) throw new VivimError('not-found')
        const files = current.files.with(index, { ...file, blob })
        batch.put(messageRecords, id, { ...current, files })
        const hasAll = files.every((one) => one.blob)
        if (hasAll) batch.delete(fetchRecords, id)
        return hasAll
      })
      if (isWhole) await delivery.repair.releaseReceipts(account, filesName(id))
      return { ...file, blob }
    })

  /** Whether all pieces of the message's files have come by mail. */
  const hasArrived = (account: Did, message: StoredMessage): Promise<boolean> =>
    delivery.hasReplies(account, message.from, pieceRequest, missingFiles(message).flat())

  /** Returns the time of the next attempt. */
  async function prefetch(account: Did, id: string): Promise<number> {
    const message = await records(account).get(messageRecords, id)
    const sender = `${account} ${message?.from}`
    const { until = 0, failures = 0 } = backoffs.get(sender) ?? {}
    if (until > clock.now() && !(message && (await hasArrived(account, message)))) return until
    try {
      for (const index of message?.files.keys() ?? []) await fetchFile(account, id, index)
      backoffs.delete(sender)
    } catch (error) {
      if (stopping.aborted) return Infinity
      if (!isVivimError(error)) throw error
      if (error.retryable && message && message.time > clock.now() - GIVE_UP_MS) {
        for (const bodies of error.code === 'peer-unreachable' ? missingFiles(message) : [])
          reconcile.requestFile(account, message.from, pieceRequest, bodies)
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
    async prefetchAll(account: Did, signal: AbortSignal): Promise<number> {
      let next = Infinity
      const { items } = await records(account).list(fetchRecords, { limit: FETCHES_PER_RUN })
      // A message is mailed before its files, which may therefore be in unread mail.
      if (items.length > 0) await delivery.repair.collected(account, signal)
      for (const { key } of items)
        if (!stopping.aborted) next = Math.min(next, await withAllowance('content', () => prefetch(account, key)))
      return next
    },
    /** Ends the back-off for a sender who is online or has mailed something. False if there was none. */
    heardFrom: (account: Did, from: Did): boolean => backoffs.delete(`${account} ${from}`),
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
      if (await records(account).get(fetchRecords, message)) await delivery.repair.collectedOrTimeout(account)
      const { blob, name, mime } = await fetchFile(account, message, index).catch(async (error: unknown) => {
        // Summaries no longer list a file whose download was given up, so opening it asks for it.
        const isGivenUp = isVivimError(error, 'peer-unreachable') && !(await records(account).get(fetchRecords, message))
        const stored = isGivenUp && (await records(account).get(messageRecords, message))
        if (stored)
          for (const bodies of missingFiles(stored)) await delivery.requestLater(account, stored.from, pieceRequest, bodies)
        throw error
      })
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
