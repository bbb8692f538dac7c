/**
 * The content that events only name: files of posts and chats, and the conversations that the user sends. It is mailed once,
 * right behind its record. After that, it is mailed only when a summary asks for it.
 */

import { z } from 'zod'
import { type PartialLog, recordsIn } from '../../account/sync/index.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { blobId, conversationId, did } from '../../contract/api/fields.ts'
import { PIECE_BYTES, type SignedEvent } from '../../contract/api/sync.ts'
import { DAY } from '../../contract/durations.ts'
import { type Did, isBlobId } from '../../contract/ids.ts'
import type { Pair } from './pairs.ts'
import { IN_TRANSIT_MS } from './timing.ts'
import { bytes, MAX_WANTED, type Update, type Wanted } from './update.ts'

/** In a day, and until the other computer has answered. A relay drops the oldest mail of a full mailbox, also that of friends. */
const MAX_UPLOADED_BYTES = 64 * 1024 * 1024

/** The recipient deletes the record once it has everything, which confirms it. */
export const sentConversations = defineCollection({
  name: 'computers.conversation',
  source: 'none',
  subject: 'account',
  schema: z.object({ to: did, conversation: conversationId, parts: z.array(bytes), files: z.array(blobId) }),
  group: ({ to }) => to,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

type Load = Pick<Update, 'parts' | 'pieces'>
export interface Content {
  /** Plans to send what `events` name, unless it was mailed before. */
  oweFor(pair: Pair, events: readonly SignedEvent[]): Promise<void>
  /** Plans to send what a summary of this time asks for, unless it may have been on its way. */
  oweAsked(pair: Pair, wanted: Wanted, time: number): Promise<void>
  /** Reads what is owed, up to about `room` bytes. Call `sent` once that is mailed. */
  next(pair: Pair, room?: number): Promise<Load & { sent(): Promise<void> }>
  canSend(pair: Pair): boolean
  /** False if a piece has overtaken an earlier one. */
  take(pair: Pair, load: Load): Promise<boolean>
  /** What this computer lacks. It also confirms the conversations that are complete. */
  wanted(account: Did): Promise<Wanted>
}

export function createContent(context: ContextWith<'clock' | 'records' | 'storage'>, log: PartialLog): Content {
  const { clock, records } = context
  /** By device and file or part: when it was last mailed, in either direction. */
  const mailed = createCache<number>(context, {
    name: 'computers.mailed',
    source: 'none',
    subject: 'none',
    time: (time) => time,
    limits: () => ({ items: 20_000, bytes: Infinity }),
  })
  const noteMailed = async ({ account, computer }: Pair, names: readonly string[]): Promise<void> =>
    void (await Promise.all(names.map((name) => mailed.put(account, `${computer.device} ${name}`, clock.now()))))

  /** What does not fit the list is asked for later. */
  async function owe(
    { account, computer, state: { owed } }: Pair,
    { parts, files }: Wanted,
    mailedBefore: number,
  ): Promise<void> {
    const listed = new Set([...owed.parts.map((digest) => digest.toHex()), ...owed.files.map(({ blob }) => blob)])
    async function isDue(name: string): Promise<boolean> {
      if (listed.has(name)) return false
      listed.add(name)
      return ((await mailed.get(account, `${computer.device} ${name}`)) ?? 0) <= mailedBefore
    }
    for (const part of parts) if (owed.parts.length < MAX_WANTED.parts && (await isDue(part.toHex()))) owed.parts.push(part)
    for (const file of files) if (owed.files.length < MAX_WANTED.files && (await isDue(file.blob))) owed.files.push(file)
  }
  const canSend = ({ state: { owed, uploaded } }: Pair): boolean =>
    owed.parts.length + owed.files.length > 0 && uploaded.bytes < MAX_UPLOADED_BYTES

  return {
    canSend,
    async oweFor(pair, events) {
      for (const { collection, value, blobs = [] } of recordsIn(events)) {
        const sent = collection === sentConversations.name ? sentConversations.schema.safeParse(value).data : undefined
        const { parts = [], files = blobs.filter(isBlobId) } = sent?.to === pair.computer.device ? sent : {}
        if (parts.length + files.length > 0) await owe(pair, { parts, files: files.map((blob) => ({ blob, from: 0 })) }, 0)
      }
    },
    async oweAsked(pair, wanted, time) {
      if (Math.abs(clock.now() - pair.state.uploaded.since) >= DAY) pair.state.uploaded = { since: clock.now(), bytes: 0 }
      await owe(pair, wanted, time - IN_TRANSIT_MS)
    },
    async next(pair, room = PIECE_BYTES) {
      const { account, state } = pair
      const load: Load = { parts: [], pieces: [] }
      const left = { parts: [...state.owed.parts], files: [...state.owed.files] }
      const names: string[] = []
      let size = 0
      const fits = (length = 0): boolean => canSend(pair) && size + length <= room
      for (let digest = left.parts[0]; digest; digest = left.parts[0]) {
        const part = await log.readPart(account, digest)
        if (!fits(part?.length)) break
        left.parts.shift()
        if (!part) continue
        load.parts.push(part)
        names.push(digest.toHex())
        size += part.length
      }
      // A conversation's parts go first, because they tell the recipient to expect its files.
      for (let file = left.files[0]; file && left.parts.length === 0; file = left.files[0]) {
        const piece = await log.readPiece(account, file)
        if (!fits(piece?.bytes.length)) break
        left.files.shift()
        if (!piece) continue
        const from = piece.from + piece.bytes.length
        if (from < piece.size) left.files.unshift({ blob: file.blob, from })
        load.pieces.push(piece)
        names.push(file.blob)
        size += piece.bytes.length
      }
      return {
        ...load,
        sent() {
          state.owed = left
          state.uploaded.bytes += size
          return noteMailed(pair, names)
        },
      }
    },
    async take(pair, { parts, pieces }) {
      if (parts.length + pieces.length === 0) return true
      await log.take(pair.account, parts, pieces)
      await noteMailed(pair, [...new Set(pieces.map(({ blob }) => blob))])
      for (const { blob, from } of pieces) if (((await log.missingFile(pair.account, blob))?.from ?? from) < from) return false
      return true
    },
    async wanted(account) {
      const { parts, files }: Wanted = { parts: await log.missingRecords(account, MAX_WANTED.parts), files: [] }
      for (const { key, value } of await records(account).all(sentConversations, context.accountOf(account).device)) {
        const lacking = await log.missingParts(account, value.parts)
        const before = files.length
        parts.push(...lacking)
        for (const blob of value.files) {
          const file = (await log.missingFile(account, blob)) ?? (lacking.length > 0 && { blob, from: 0 })
          if (file) files.push(file)
        }
        if (lacking.length === 0 && files.length === before)
          await records(account).update((batch) => batch.delete(sentConversations, key))
      }
      files.push(...(await log.missingFiles(account, MAX_WANTED.files)))
      return { parts: parts.slice(0, MAX_WANTED.parts), files: files.slice(0, MAX_WANTED.files) }
    },
  }
}
