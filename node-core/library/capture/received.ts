/** Handling of received bytes that pastes, captures and uploads share. */
import { captureLimits } from '../../contract/capture.ts'
import { catalogue, type ErrorCode, VivimError } from '../../contract/errors.ts'
import type { ImportRecord } from '../imports/index.ts'
import { linkIn, parseLink } from './share-links.ts'

export type Bytes = AsyncIterable<Uint8Array> | Iterable<Uint8Array>

export async function* limited(bytes: Bytes): AsyncIterable<Uint8Array> {
  let size = 0
  for await (const piece of bytes) {
    size += piece.length
    if (size > captureLimits.bytes) throw new VivimError('too-large', 'A capture can have 64 MiB. Import an export instead.')
    yield piece
  }
}

/** The prefix fixes the import's format, so an add-only token cannot send an archive or another format's edits. */
export async function* wrapped(bytes: Bytes, time: number, isAutomatic: boolean): AsyncIterable<Uint8Array> {
  yield Buffer.from('{"vivimCapture":')
  yield* limited(bytes)
  yield Buffer.from(`,"time":${time},"automatic":${isAutomatic}}`)
}

const chatPage =
  /^https?:\/\/(?:chatgpt\.com|chat\.openai\.com|claude\.ai|gemini\.google\.com|chat\.deepseek\.com|grok\.com)\/(?:[\w-]+\/)*(?:c|chat|app|share)\//i

/** The link in a text, if it leads to a chat. That includes a chat that is not public, so that the user learns why it cannot be saved. */
export function chatLinkIn(text: string): string | undefined {
  const link = linkIn(text)
  return link && (parseLink(link) || chatPage.test(link)) ? link : undefined
}

/** The error with which an import failed. */
export const failureOf = ({ code, detail }: NonNullable<ImportRecord['error']>): VivimError =>
  new VivimError(code in catalogue ? (code as ErrorCode) : 'internal', detail)
