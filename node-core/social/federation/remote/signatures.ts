/**
 * HTTP signatures: draft-cavage out, draft-cavage and RFC 9421 in. This module decides what a signature must cover.
 * The key's type selects the algorithm, never the request's label.
 */

import { hash, type KeyObject, sign, verify } from 'node:crypto'
import { promisify } from 'node:util'
import { cavage, httpbis, type VerifyConfig } from 'http-message-signatures'
import { MINUTE } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'

export interface SigningKey {
  readonly id: string
  readonly privateKey: KeyObject
}
export interface SignedRequest {
  readonly method: string
  /** The absolute URL under this node's public origin. */
  readonly url: string
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly body?: Uint8Array | undefined
}
export interface Signature {
  readonly keyId: string
  /** When the request was signed, by the sender's clock. */
  readonly time: number
  madeBy(key: KeyObject): boolean
}
interface Candidate {
  keyId: string
  base: Buffer
  value: Buffer
  created: number | undefined
}

const MAX_SKEW_MS = 65 * MINUTE
const EXPIRY_GRACE_SECONDS = 300
const signAsync = promisify(sign)
export const badSignature = (detail: string, cause?: unknown): VivimError =>
  new VivimError('signature-invalid', detail, { cause })

/** Returns `headers` plus Date, Digest and Signature. Sign every attempt again: some servers allow only five minutes. */
export async function signRequest(
  key: SigningKey,
  request: { method: string; url: string; headers: Record<string, string>; body?: Uint8Array },
  now: number,
): Promise<Record<string, string>> {
  const covered = {
    host: new URL(request.url).host,
    date: new Date(now).toUTCString(),
    ...(request.body && { digest: `SHA-256=${hash('sha256', request.body, 'base64')}` }),
  }
  const signed = await cavage.signMessage(
    {
      key: { id: key.id, alg: 'rsa-v1_5-sha256', sign: (base) => signAsync('sha256', base, key.privateKey) },
      params: ['keyid', 'alg'],
      fields: ['@request-target', ...Object.keys(covered)],
    },
    { method: request.method, url: request.url, headers: { ...request.headers, ...covered } },
  )
  return signed.headers
}

/** Checks everything that needs no key, so that a bad request causes no fetch. Error: `signature-invalid`. */
export async function readSignature(request: SignedRequest, now: number): Promise<Signature> {
  const standard = request.headers['signature-input'] !== undefined
  if (request.headers['signature'] === undefined) throw badSignature('The request has no Signature header.')
  const candidate = standard ? await parseStandard(request) : parseDraft(request, now)
  if (!candidate) throw badSignature('The signature is malformed or has expired.')
  const { keyId, base, value, created } = candidate
  const covered = new Map<string, string>()
  for (const line of base.toString().split('\n')) {
    const colon = line.indexOf(': ')
    covered.set(line.slice(0, colon).replaceAll('"', ''), line.slice(colon + 2))
  }
  const covers = (...names: string[]): boolean => names.every((name) => covered.has(name))
  const bound = standard
    ? covers('@method', '@target-uri') || covers('@method', '@authority', '@path')
    : covers('(request-target)', 'host')
  if (!bound) throw badSignature('The signature must cover the method, path and host.')
  const time = (standard || covers('(created)') ? created : undefined) ?? Date.parse(covered.get('date') ?? '')
  if (Number.isNaN(time)) throw badSignature('The signature must cover a date.')
  if (Math.abs(now - time) > MAX_SKEW_MS) throw badSignature('The signature’s date is over 65 minutes off. Check both clocks.')
  if (request.body) checkDigest(covered.get('content-digest') ?? covered.get('digest'), request.body)
  return { keyId, time, madeBy: (key) => verify(key.asymmetricKeyType === 'rsa' ? 'sha256' : null, base, key, value) }
}

/** Reads a draft-cavage signature. Nearly every activity has one, and the library's parser costs more than the RSA check. */
function parseDraft({ method, url, headers }: SignedRequest, now: number): Candidate | undefined {
  const parameters = new Map<string, string>()
  for (const part of String(headers['signature']).split(',')) {
    const [, name = '', quoted, bare = ''] = /^([^=]*)=(?:"(.*)"|(.*))$/.exec(part.trim()) ?? []
    if (parameters.has(name.toLowerCase())) return undefined
    parameters.set(name.toLowerCase(), quoted ?? bare)
  }
  const [keyId, signature, created, expires] = ['keyid', 'signature', 'created', 'expires'].map((name) => parameters.get(name))
  if (!keyId || !signature || (Number(expires) + EXPIRY_GRACE_SECONDS) * 1000 < now) return undefined
  const { host, pathname, search } = new URL(url)
  const derived = new Map([
    ['(request-target)', `${method.toLowerCase()} ${pathname}${search}`],
    ['(created)', created],
    ['(expires)', expires],
    // A proxy may rewrite Host, and a request signed for another server must not verify here.
    ['host', host],
  ])
  const lines: string[] = []
  for (const name of new Set(parameters.get('headers')?.toLowerCase().split(' '))) {
    const value = derived.get(name) ?? headers[name]
    if (typeof value !== 'string' || value.includes('\n')) return undefined
    lines.push(`${name}: ${value.trim()}`)
  }
  return {
    keyId,
    base: Buffer.from(lines.join('\n')),
    value: Buffer.from(signature, 'base64'),
    created: created === undefined ? undefined : Number(created) * 1000,
  }
}

/** Reads the first RFC 9421 signature. */
async function parseStandard({ method, url, headers }: SignedRequest): Promise<Candidate | undefined> {
  const found: Candidate[] = []
  const config: VerifyConfig = {
    // The caller checks the creation time against the node's clock.
    notAfter: Number.MAX_SAFE_INTEGER,
    tolerance: EXPIRY_GRACE_SECONDS,
    keyLookup: async ({ keyid, created }) => ({
      async verify(base, value) {
        if (typeof keyid === 'string') found.push({ keyId: keyid, base, value, created: created?.getTime() })
        return true
      },
    }),
  }
  // Host is replaced as in `parseDraft`.
  const message = { method, url, headers: { ...headers, host: new URL(url).host } as Record<string, string | string[]> }
  return (await httpbis.verifyMessage(config, message).catch(() => false)) ? found[0] : undefined
}

function checkDigest(header: string | undefined, body: Uint8Array): void {
  const [, bits, digest] = /(?:^|[, ])sha-(256|512)=:?([A-Za-z0-9+/=]+)/i.exec(header ?? '') ?? []
  if (!digest) throw badSignature('The signature must cover a SHA-256 or SHA-512 digest.')
  if (digest !== hash(`sha${bits}`, body, 'base64')) throw badSignature('The digest does not match the body.')
}
