/** Client for another node's sync API. */
import { decode, encode } from '@ipld/dag-cbor'
import type { z } from 'zod'
import {
  type FillRequest,
  type FillResponse,
  fillResponse,
  type SyncHeads,
  type SyncRequest,
  type SyncResponse,
  sync,
  syncHeads,
  syncResponse,
} from '../../contract/api/sync.ts'
import { catalogue, type ErrorCode, VivimError } from '../../contract/errors.ts'
import { toRequest } from '../../contract/http/request.ts'
import type { ChainId } from '../../contract/ids.ts'
import { addressOf } from '../../contract/method.ts'
import type { PeerTransport } from '../../ports/peer-transport.ts'

/** Methods throw the peer's error code, or `unavailable` for an invalid response. */
export interface SyncPeer {
  exchange(request: SyncRequest, signal: AbortSignal): Promise<SyncResponse>
  fill(request: FillRequest, signal: AbortSignal): Promise<FillResponse>
  heads(of: { device?: ChainId; seq?: number }, signal: AbortSignal): Promise<SyncHeads>
}

export function syncPeer(transport: PeerTransport): SyncPeer {
  return {
    async exchange(request, signal) {
      const { path } = addressOf(sync['sync.exchange'])
      return parsePeerResponse(syncResponse, await transport.ask(path, encode(request), signal), decode)
    },
    async fill(request, signal) {
      const { path } = addressOf(sync['sync.fill'])
      return parsePeerResponse(fillResponse, await transport.ask(path, encode(request), signal), decode)
    },
    async heads(of, signal) {
      const { target } = toRequest(sync['sync.heads'], of)
      return parsePeerResponse(syncHeads, await transport.ask(target, undefined, signal))
    },
  }
}

const fromJson = (bytes: Uint8Array): unknown => JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString())

/** Parses a response. Throws the peer's error code, or `unavailable` if the response is invalid. */
export function parsePeerResponse<T extends z.ZodType>(
  type: T,
  { status, body }: { status: number; body: Uint8Array },
  decoded: (bytes: Uint8Array) => unknown = fromJson,
): z.output<T> {
  if (status !== 200) throw new VivimError(codeIn(body) ?? 'unavailable', `The other node returned HTTP ${status}.`)
  let value: unknown
  try {
    value = decoded(body)
  } catch (cause) {
    throw new VivimError('unavailable', 'The other node’s response is truncated or malformed.', { cause })
  }
  const parsed = type.safeParse(value)
  if (!parsed.success) throw new VivimError('unavailable', 'The other node sent an invalid response.', { cause: parsed.error })
  return parsed.data
}

/** The code of a problem document. */
function codeIn(body: Uint8Array): ErrorCode | undefined {
  try {
    const problem: unknown = fromJson(body)
    const code: unknown = typeof problem === 'object' && problem !== null && 'code' in problem ? problem.code : undefined
    return typeof code === 'string' && Object.hasOwn(catalogue, code) ? (code as ErrorCode) : undefined
  } catch {
    return undefined
  }
}
