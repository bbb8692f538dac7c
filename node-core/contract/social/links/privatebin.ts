/** A client of PrivateBin's JSON API. The host is a stranger, so every answer is bounded and validated. */
import { z } from 'zod'
import { attempt } from '../../attempt.ts'
import { isVivimError, VivimError } from '../../errors.ts'

/** A GET, or a POST with `body`. Errors: `link-host-unreachable`; `too-large` beyond `limit` bytes. */
export type Send = (
  url: string,
  request: { headers: Record<string, string>; body?: string; limit: number },
) => Promise<{ status: number; body: Uint8Array }>

/** PrivateBin's default limit for a message's base64. */
export const MAX_CIPHERTEXT = 10_000_000
/** A document of that size, with its comments. */
const MAX_READ_BYTES = 16 * 1024 * 1024
const MAX_ANSWER_BYTES = 64 * 1024
/** By default, PrivateBin takes one write from an address every ten seconds. */
const MAX_WAIT_SECONDS = 20

export const uploadId = z.string().regex(/^[\da-f]{16}$/)
/** `received` is the host's whole entry, in whatever form. An entry without a valid id is named by its position. */
export interface HostComment {
  id: string
  received: unknown
}
const named = z.object({ id: uploadId })
const hostDocument = z.object({
  adata: z.array(z.unknown()).max(8),
  ct: z.string(),
  // PHP writes an empty object as an array.
  meta: z.union([
    z.object({ time_to_live: z.number().min(0).max(1e10).optional() }),
    z.tuple([]).transform(() => ({ time_to_live: undefined })),
  ]),
  comments: z
    .array(z.unknown())
    .default([])
    .transform((all) =>
      all.map((received, at): HostComment => ({ id: named.safeParse(received).data?.id ?? `${at}`, received })),
    ),
})
export type HostDocument = z.output<typeof hostDocument>
const refusal = z.object({ status: z.literal(1), message: z.string().catch('') })
const success = z.object({ status: z.literal(0) })

/**
 * A refusal has HTTP status 200 and a translated text, so its cause is unknown. Any further header would make a browser ask the
 * host for a permission that it does not give.
 */
async function call<T>(send: Send, url: string, schema: z.ZodType<T>, body?: object): Promise<T> {
  const headers = { accept: 'application/json' }
  const request = body ? { headers, body: JSON.stringify(body), limit: MAX_ANSWER_BYTES } : { headers, limit: MAX_READ_BYTES }
  const { status, body: bytes } = await send(url, request).catch((cause: unknown) => {
    throw cause instanceof VivimError && cause.code === 'too-large' ? new VivimError('link-host-invalid', cause.detail) : cause
  })
  if (status === 429) throw new VivimError('link-host-busy')
  if (status === 413) throw new VivimError('link-too-large')
  if (status !== 200) throw new VivimError(status >= 500 ? 'link-host-unreachable' : 'link-host-invalid', `HTTP ${status}.`)
  const answer: unknown = attempt(() => JSON.parse(new TextDecoder().decode(bytes)))
  const refused = refusal.safeParse(answer).data
  if (refused) {
    const words = refused.message.slice(0, 200).replaceAll(/\p{C}/gu, ' ').trim()
    throw new VivimError('link-host-refused', words ? `It says: “${words}”` : undefined)
  }
  const parsed = success.safeParse(answer).success ? schema.safeParse(answer) : undefined
  if (!parsed?.success) throw new VivimError('link-host-invalid')
  return parsed.data
}

/** A refusal is translated, but that of the rate limit names its seconds. */
export function secondsToWait(error: unknown): number | undefined {
  const words = (isVivimError(error, 'link-host-refused') && error.detail) || ''
  const [seconds] = /(?<![\w.,[])\d+(?![.,]?\d)/.exec(words) ?? []
  return seconds === undefined ? undefined : Number(seconds)
}

export type Wait = (milliseconds: number) => Promise<void>

/** Repeats a write once if the host's rate limit has refused it. */
export const patiently = <T>(wait: Wait, write: () => Promise<T>): Promise<T> =>
  write().catch(async (error: unknown) => {
    const seconds = secondsToWait(error)
    if (seconds === undefined || seconds > MAX_WAIT_SECONDS) throw error
    await wait((seconds + 1) * 1000)
    return await write()
  })

/** Every function can fail with `link-host-unreachable`, `link-host-busy` or `link-host-invalid`, and writes with `link-host-refused`. */
export const privateBin = (send: Send, host: string) => ({
  create: (encrypted: object, expire: string) =>
    call(send, host, z.object({ id: uploadId, deletetoken: z.string().min(1).max(256) }), { ...encrypted, meta: { expire } }),
  /** Undefined if the host says that it has no such document. */
  read: (id: string): Promise<HostDocument | undefined> =>
    call(send, `${host}?pasteid=${id}`, hostDocument).catch((error: unknown) => {
      if (error instanceof VivimError && error.code === 'link-host-refused') return undefined
      throw error
    }),
  comment: (id: string, encrypted: object) => call(send, host, named, { ...encrypted, pasteid: id, parentid: id }),
  delete: (id: string, deletetoken: string) => call(send, host, success, { pasteid: id, deletetoken }),
})
