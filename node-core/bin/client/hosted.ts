/** Calls an account on another node over HTTPS, signed in with its recovery phrase. */
import { authorityAt } from '../../adapters/peer-http/authority.ts'
import { createRequester } from '../../adapters/peer-http/transport.ts'
import { type Api, api } from '../../contract/api/index.ts'
import { attempt } from '../../contract/attempt.ts'
import { errorOf, isVivimError, VivimError } from '../../contract/errors.ts'
import { toRequest } from '../../contract/http/request.ts'
import type { PeerAuthority } from '../../ports/peer-transport.ts'
import { isLoopbackHost } from '../../ports/web.ts'
import { type InputOf, type NodeClient, type OutputOf, parseOutput } from './client.ts'

/** A paired phone may not read the fingerprint, so the command that it shows lacks `--authority`. */
const UNTRUSTED =
  'Its certificate is not trusted. If it is a home server, sign in to it in this computer’s browser. Settings then shows this command with --authority.'

export interface HostedClient extends Pick<NodeClient, 'call'> {
  readonly origin: string
  /** The fingerprint of its own certificate authority, as a home server has. */
  readonly authority?: string | undefined
}

/** Splits a node's address or invite link. Error: `bad-request`, also if a secret would travel unencrypted. */
export function parseHostAddress(text: string): { origin: string; code: string | undefined } {
  const url = URL.parse(text)
  if (url?.protocol !== 'https:' && !(url?.protocol === 'http:' && isLoopbackHost(url.hostname)))
    throw new VivimError('bad-request', 'Give an address that starts with https://, like https://vivim.example.org.')
  return { origin: url.origin, code: /^#join=([\w-]+)$/.exec(url.hash)?.[1] }
}

/** A secret goes to the host, so a certificate authority that the system does not trust needs its fingerprint. */
export async function confirmedAuthority(
  origin: string,
  agreed: string | undefined,
  signal: AbortSignal,
): Promise<PeerAuthority | undefined> {
  if (agreed === undefined) return undefined
  const shown = await authorityAt(origin, signal)
  if (shown && shown.fingerprint !== agreed.toUpperCase())
    throw new VivimError('certificate-unknown', 'The host’s certificate has another fingerprint. Nothing was sent.')
  return shown
}

/** Signs in. If the account is not there and `code` is given, creates it. Errors: those of `hosting.sign-up` and `hosting.recover`. */
export async function signInToHost(
  { origin, code }: ReturnType<typeof parseHostAddress>,
  phrase: string,
  signal: AbortSignal,
  authority?: PeerAuthority,
): Promise<HostedClient> {
  const request = createRequester(origin, authority?.certificate)
  async function send<Name extends keyof Api>(name: Name, input: InputOf<Name>, token?: string): Promise<OutputOf<Name>> {
    const { verb, target, body } = toRequest(api[name], input)
    const headers = {
      ...(body ? { 'content-type': 'application/json' } : {}),
      ...(token ? { authorization: `Bearer ${token}` } : {}),
    }
    const response = await request(target, { method: verb, headers, ...(body && { body }) }, signal).catch((cause) => {
      const detail = !authority && isVivimError(cause, 'certificate-unknown') ? `${origin}: ${UNTRUSTED}` : origin
      throw new VivimError(signal.aborted ? 'cancelled' : 'peer-unreachable', detail, { cause })
    })
    const answer = attempt(() => JSON.parse(Buffer.from(response.body).toString()) as { code?: unknown; detail?: unknown } | null)
    if (response.status < 300) return parseOutput(name, answer)
    throw errorOf({ code: String(answer?.code ?? 'peer-failed'), text: typeof answer?.detail === 'string' ? answer.detail : '' })
  }
  async function signIn(): Promise<string> {
    const { link } = await send('hosting.recover', { phrase }).catch((error: unknown) => {
      if (code === undefined || !isVivimError(error, 'not-found')) throw error
      return send('hosting.sign-up', { code, phrase })
    })
    return (await send('auth.link', { secret: link.slice(link.indexOf('=') + 1), name: 'Account move' })).accessToken
  }

  let token = await signIn()
  return {
    origin,
    authority: authority?.fingerprint,
    async call(name, input) {
      try {
        return await send(name, input, token)
      } catch (error) {
        // A token lasts minutes, and a move can take longer.
        if (!isVivimError(error, 'unauthenticated', 'session-expired')) throw error
        token = await signIn()
        return await send(name, input, token)
      }
    },
  }
}
