/** Keys, signatures, contact cards and statements, as docs/reference/wire-formats.md specifies them. */
import { createPublicKey, generateKeyPairSync, type KeyObject, sign, verify } from 'node:crypto'
import { decode, encode } from '@ipld/dag-cbor'
import { base58, base64urlnopad as base64url } from '@scure/base'
import { z } from 'zod'

export const HOUR = 3_600_000
export const Bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)

const STATUSES = {
  'envelope-invalid': 400,
  'envelope-expired': 400,
  'proof-invalid': 403,
  forbidden: 403,
  'not-found': 404,
  'envelope-replayed': 409,
  'not-home': 421,
  unavailable: 503,
}

/** An error whose code tells the sender whether to try again. */
export class Refusal extends Error {
  readonly code: string
  readonly status: number
  constructor(code: keyof typeof STATUSES, reason: string) {
    super(reason)
    this.code = code
    this.status = STATUSES[code]
  }
}

type Signer = { did: string; privateKey: KeyObject }
export type Identity = { account: string; device: Signer; instance: Signer; decryptionKey: Uint8Array; card: Uint8Array }

const rawPublicKey = (key: KeyObject): Uint8Array => key.export({ type: 'spki', format: 'der' }).subarray(-32)

function newSigner(): Signer {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519')
  return { did: `did:key:z${base58.encode(Uint8Array.of(0xed, 0x01, ...rawPublicKey(publicKey)))}`, privateKey }
}

export function verifySignature(did: string, data: Uint8Array, signature: Uint8Array): void {
  const bytes = base58.decode(did.replace(/^did:key:z/, ''))
  if (bytes[0] !== 0xed || bytes[1] !== 0x01) throw new Refusal('proof-invalid', 'The DID is not an Ed25519 key.')
  const key = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', x: base64url.encode(bytes.subarray(2)) } })
  if (!verify(null, data, key, signature)) throw new Refusal('proof-invalid', 'The signature is wrong.')
}

export const withPurpose = (purpose: string, data: Uint8Array): Uint8Array =>
  Buffer.concat([Buffer.from(`vivim/v1/${purpose}\0`), data])

export const signFor = (purpose: string, signer: Signer, data: Uint8Array): Uint8Array =>
  sign(null, withPurpose(purpose, data), signer.privateKey)

function signedPair(purpose: string, signer: Signer, value: object): Uint8Array {
  const data = encode(value)
  return encode([data, signFor(purpose, signer, data)])
}

export function signStatement(self: Identity, type: string, body: object): Uint8Array {
  return signedPair('statement', self.device, { card: self.card, type, time: Date.now(), body: encode(body) })
}

/** Makes an account with one device, which takes envelopes at `origin`. */
export function newIdentity(origin: string): Identity {
  const [account, device, instance] = [newSigner(), newSigner(), newSigner()]
  const encryption = generateKeyPairSync('x25519')
  const key = rawPublicKey(encryption.publicKey)
  const grant = {
    account: account.did,
    device: device.did,
    issuer: account.did,
    name: 'Example peer',
    kind: 'server',
    capabilities: ['share'],
    notBefore: 0,
    expires: null,
    encryption: key,
  }
  const card = signedPair('contact-card', device, {
    account: account.did,
    device: device.did,
    instance: instance.did,
    key,
    term: Date.now(),
    sequence: Date.now(),
    urls: [origin],
    peers: [],
    relays: [],
    grants: [{ ...grant, sig: signFor('grant', account, encode(grant)) }],
    roots: null,
    revocations: [],
  })
  const decryptionKey = encryption.privateKey.export({ type: 'pkcs8', format: 'der' }).subarray(-32)
  return { account: account.did, device, instance, decryptionKey, card }
}

// The signature also covers fields that this peer does not use, so parsing must keep them.
const Grant = z.looseObject({
  account: z.string(),
  device: z.string(),
  issuer: z.string(),
  capabilities: z.array(z.string()),
  notBefore: z.int(),
  expires: z.int().nullable(),
  sig: Bytes,
})
const Card = z.object({
  account: z.string(),
  device: z.string(),
  key: Bytes,
  term: z.int(),
  sequence: z.int(),
  grants: z.array(Grant).min(1).max(16),
  roots: z.null('This peer does not implement succession.'),
})
export type Card = z.infer<typeof Card>

export function verifyCard(bytes: Uint8Array): Card {
  const [data, signature] = z.tuple([Bytes, Bytes]).parse(decode(bytes))
  const card = Card.parse(decode(data))
  verifySignature(card.device, withPurpose('contact-card', data), signature)

  const now = Date.now()
  let needed = { device: card.device, capabilities: ['share'], until: now }
  for (const { sig, ...grant } of card.grants) {
    verifySignature(grant.issuer, withPurpose('grant', encode(grant)), sig)
    const until = grant.expires ?? Number.POSITIVE_INFINITY
    const isValid =
      grant.account === card.account &&
      grant.device === needed.device &&
      needed.capabilities.every((capability) => grant.capabilities.includes(capability)) &&
      grant.notBefore <= now &&
      until >= needed.until
    if (!isValid) throw new Refusal('proof-invalid', 'A grant does not authorize its device.')
    needed = { device: grant.issuer, capabilities: ['grant', ...grant.capabilities], until }
  }
  if (needed.device !== card.account) throw new Refusal('proof-invalid', 'The grants do not lead to the account.')
  if (Math.max(card.term, card.sequence) > now + HOUR) throw new Refusal('proof-invalid', 'The card is dated ahead.')
  return card
}
