/** Downloads a pinned file in ranges. What has arrived stays on disk, so the next attempt resumes there. */
import { constants, open, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { backoff, type RetryDelays } from '../../contract/backoff.ts'
import { isVivimError, throwIfCancelled, VivimError } from '../../contract/errors.ts'
import type { HttpClient } from '../../ports/web.ts'
import { isIntact, type PinnedFile, wrongFile } from './files.ts'

const RANGE_BYTES = 4 * 1024 * 1024
const RANGE_TIMEOUT_MS = 180_000
const ATTEMPTS_PER_RANGE = 5
const RETRY_DELAYS: RetryDelays = { first: 500, most: 4000 }

/** A failure that may pass by itself. */
class Interrupted extends VivimError {}

interface Download {
  web: Pick<HttpClient, 'request'>
  /** The URL of the file's folder. */
  base: string
  folder: string
  signal: AbortSignal
  onProgress(bytes: number): void
  /** The pauses before an interrupted range is tried again. */
  retryDelays?: RetryDelays
}

/** A server that ignores the range sends the whole file, which then starts at 0. */
async function fetchRange({ web, base, signal }: Download, file: PinnedFile, from: number): Promise<[number, Uint8Array]> {
  const to = Math.min(file.bytes, from + RANGE_BYTES)
  const request = { headers: { range: `bytes=${from}-${to - 1}` }, limit: file.bytes, timeout: RANGE_TIMEOUT_MS, signal }
  const { status, body } = await web.request(`${base}/${file.name}`, request).catch((cause: unknown) => {
    throwIfCancelled(signal)
    if (!isVivimError(cause)) throw cause
    if (cause.code === 'too-large') throw wrongFile(file)
    throw new (cause.code === 'peer-unreachable' ? Interrupted : VivimError)('model-unreachable', cause.detail, { cause })
  })
  if (status === 206 && body.length === to - from) return [from, body]
  if (status === 200 && body.length === file.bytes) return [0, body]
  if ([200, 206, 416].includes(status)) throw wrongFile(file)
  const mayPass = status >= 500 || status === 408 || status === 429
  throw new (mayPass ? Interrupted : VivimError)('model-unreachable', `The server returned HTTP ${status}.`)
}

async function fetchWithRetries(options: Download, file: PinnedFile, from: number): Promise<[number, Uint8Array]> {
  const { signal, retryDelays = RETRY_DELAYS } = options
  for (let failures = 1; ; failures++) {
    try {
      return await fetchRange(options, file, from)
    } catch (error) {
      if (!(error instanceof Interrupted) || failures === ATTEMPTS_PER_RANGE) throw error
      await setTimeout(backoff(retryDelays, failures), undefined, { signal }).catch(() => throwIfCancelled(signal))
    }
  }
}

/** Errors: `model-unreachable`, `cancelled`; `model-damaged`, after which a file that failed its check is gone. */
export async function download(file: PinnedFile, options: Download): Promise<void> {
  const path = join(options.folder, file.name)
  {
    // Writes name their position, so two processes that share the folder write the same bytes to the same place.
    await using handle = await open(path, constants.O_WRONLY | constants.O_CREAT)
    for (let { size } = await handle.stat(); size < file.bytes;) {
      options.onProgress(size)
      const [start, bytes] = await fetchWithRetries(options, file, size)
      for (size = start; size < start + bytes.length;)
        size += (await handle.write(bytes.subarray(size - start), { position: size })).bytesWritten
    }
  }
  options.onProgress(file.bytes)
  if (await isIntact(options.folder, file)) return
  await rm(path, { force: true })
  throw wrongFile(file)
}
