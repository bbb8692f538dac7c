/** Sends conversations to another node, with a token that has the `upload` scope. It needs no store. */
import { readFile } from 'node:fs/promises'
import { createRequester } from '../../adapters/peer-http/transport.ts'
import { type Uploaded, uploads } from '../../contract/api/library/uploads.ts'
import { attempt } from '../../contract/attempt.ts'
import { errorOf, isVivimError, VivimError } from '../../contract/errors.ts'
import { toRequest } from '../../contract/http/request.ts'
import type { InputOf } from './client.ts'
import { confirmedAuthority, parseHostAddress } from './hosted.ts'

const method = uploads['uploads.send']

const BUSY = new Set([429, 502, 503, 504])

type Send = (input: InputOf<'uploads.send'>, body: Uint8Array) => Promise<Uploaded>

async function readToken(path: string): Promise<string> {
  const text = await readFile(path, 'utf8').catch((cause: unknown) => {
    throw new VivimError('not-found', `The token’s file cannot be read: ${path}`, { cause })
  })
  // Anything else in the file could be another secret, which must not be sent.
  if (!/^vivim_[a-z2-7]{52}$/.test(text.trim()))
    throw new VivimError('bad-request', `${path} must hold one API token, and nothing else.`)
  return text.trim()
}

/** Errors: `bad-request` for an address without HTTPS that is not on this machine, `not-found`, `certificate-unknown`. */
export async function senderTo(
  { address, tokenFile, authority }: { address: string; tokenFile: string; authority: string | undefined },
  signal: AbortSignal,
): Promise<Send> {
  const { origin } = parseHostAddress(address)
  const headers = { 'authorization': `Bearer ${await readToken(tokenFile)}`, 'content-type': 'application/octet-stream' }
  const request = createRequester(origin, (await confirmedAuthority(origin, authority, signal))?.certificate)
  return async (input, body) => {
    const { verb, target } = toRequest(method, input)
    const response = await request(target, { method: verb, headers, body }, signal).catch((cause: unknown) => {
      if (!isVivimError(cause, 'certificate-unknown'))
        throw new VivimError(signal.aborted ? 'cancelled' : 'peer-unreachable', origin, { cause })
      const advice =
        'If the node has its own authority, give --authority with the fingerprint that “vivim tls status” shows there.'
      throw new VivimError(cause.code, `${cause.detail} ${advice}`, { cause })
    })
    const answer = attempt((): { code?: unknown; detail?: unknown } | null => JSON.parse(Buffer.from(response.body).toString()))
    const { data } = method.output.safeParse(answer)
    if (response.status === 200 && data) return data
    if (typeof answer?.code === 'string')
      throw errorOf({ code: answer.code, text: typeof answer.detail === 'string' ? answer.detail : '' })
    // A proxy answers in its own way.
    throw new VivimError(
      response.status === 413 ? 'too-large' : BUSY.has(response.status) ? 'unavailable' : 'peer-failed',
      `${origin} answered with HTTP ${response.status}, and not as a VIVIM node.`,
    )
  }
}
