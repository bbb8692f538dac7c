/** The encrypted formats of docs/reference/wire-formats.md: envelopes, replies to requests, and packages. */
import { createCipheriv, createDecipheriv, createHash, randomBytes, sign } from 'node:crypto'
import { Aes256Gcm, CipherSuite, DhkemX25519HkdfSha256, HkdfSha256 } from '@hpke/core'
import { decode, encode } from '@ipld/dag-cbor'
import { base32nopad, base58, base64urlnopad as base64url } from '@scure/base'
import canonicalize from 'canonicalize'
import { z } from 'zod'
import { Bytes, type Card, HOUR, type Identity, Refusal, verifyCard, verifySignature } from './peer-identity.ts'

export const KIB = 1024
const CONTEXT = [
  'https://www.w3.org/ns/activitystreams',
  'https://w3id.org/security/data-integrity/v1',
  'https://vivim.social/vocab',
]
const hpke = new CipherSuite({ kem: new DhkemX25519HkdfSha256(), kdf: new HkdfSha256(), aead: new Aes256Gcm() })

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)
const sha256 = (data: string | Uint8Array): Buffer => createHash('sha256').update(data).digest()
const base32 = (bytes: Uint8Array): string => base32nopad.encode(bytes).toLowerCase()
const info = utf8('vivim/v1/envelope')

export const randomId = (): string => base32(randomBytes(16))
export const postId = (author: string, key: string): string =>
  base32(sha256(JSON.stringify(['vivim/v1/post', author, key])).subarray(0, 16))

function pad(data: Uint8Array): Buffer {
  let size = KIB
  while (size < 4 + data.length) size += Math.min(size, 64 * KIB)
  const padded = Buffer.alloc(size)
  padded.writeUInt32BE(data.length)
  padded.set(data, 4)
  return padded
}

const unpad = (padded: Buffer): Buffer => padded.subarray(4, 4 + padded.readUInt32BE())

function openBox(key: Uint8Array, box: Uint8Array, associatedData = ''): Buffer {
  const cipher = createDecipheriv('aes-256-gcm', key, box.subarray(0, 12), { authTagLength: 16 })
  cipher.setAAD(utf8(associatedData)).setAuthTag(box.subarray(-16))
  return Buffer.concat([cipher.update(box.subarray(12, -16)), cipher.final()])
}

const Payload = z.object({ id: z.string().max(64), type: z.string(), time: z.int(), body: Bytes, replyKey: Bytes.optional() })
export type Payload = z.infer<typeof Payload>

const proofInput = (proof: object, document: object): Buffer =>
  Buffer.concat([proof, document].map((part) => sha256(canonicalize(part) ?? '')))

export async function sealEnvelope(self: Identity, recipient: Card, payload: Payload): Promise<object> {
  const recipientPublicKey = await hpke.kem.deserializePublicKey(recipient.key)
  const { enc, ct } = await hpke.seal(
    { recipientPublicKey, info },
    pad(encode(payload)),
    utf8(`${self.account} ${recipient.account}`),
  )
  const content = Buffer.concat([recipient.key.subarray(0, 8), Buffer.from(enc), Buffer.from(ct)])
  const document = {
    '@context': CONTEXT,
    type: 'Create',
    id: `urn:vivim:envelope:${base64url.encode(sha256(`${payload.id} ${recipient.account}`))}`,
    actor: self.account,
    to: [recipient.account],
    published: new Date().toISOString(),
    object: { type: 'AIChatUnit', content: `encrypted:${base64url.encode(content)}` },
    contactCard: base64url.encode(self.card),
  }
  const proof = {
    '@context': CONTEXT,
    type: 'DataIntegrityProof',
    cryptosuite: 'eddsa-jcs-2022',
    proofPurpose: 'assertionMethod',
    verificationMethod: `${self.device.did}#${self.device.did.replace('did:key:', '')}`,
    created: document.published.replace(/\.\d+/, ''),
  }
  const signature = sign(null, proofInput(proof, document), self.device.privateKey)
  return { ...document, proof: { ...proof, proofValue: `z${base58.encode(signature)}` } }
}

// The proof covers the unlisted fields too, so parsing must keep them.
const Envelope = z.looseObject({
  actor: z.string(),
  to: z.tuple([z.string()]),
  published: z.iso.datetime(),
  object: z.looseObject({ content: z.string().startsWith('encrypted:') }),
  contactCard: z.string(),
  proof: z.looseObject({ cryptosuite: z.literal('eddsa-jcs-2022'), proofValue: z.string().startsWith('z') }),
})

export async function openEnvelope(self: Identity, json: unknown): Promise<{ sender: Card; payload: Payload }> {
  const { proof, ...document } = Envelope.parse(json)
  const { proofValue, ...options } = proof
  const sender = verifyCard(base64url.decode(document.contactCard))
  if (sender.account !== document.actor) throw new Refusal('proof-invalid', 'The card is not the sender’s.')
  verifySignature(sender.device, proofInput(options, document), base58.decode(proofValue.slice(1)))
  if (document.to[0] !== self.account) throw new Refusal('not-home', 'The envelope is for someone else.')
  const age = Date.now() - Date.parse(document.published)
  if (age > 30 * 24 * HOUR || age < -HOUR) throw new Refusal('envelope-expired', 'The envelope is too old, or dated ahead.')

  const content = base64url.decode(document.object.content.replace('encrypted:', ''))
  const recipientKey = await hpke.kem.deserializePrivateKey(self.decryptionKey)
  const padded = await hpke.open(
    { recipientKey, enc: content.slice(8, 40), info },
    content.slice(40),
    utf8(`${sender.account} ${self.account}`),
  )
  return { sender, payload: Payload.parse(decode(unpad(Buffer.from(padded)))) }
}

const Reply = z.union([z.object({ body: Bytes }), z.object({ code: z.string() })])

export function sealReply(replyKey: Uint8Array, reply: z.infer<typeof Reply>): Uint8Array {
  const nonce = randomBytes(12)
  const cipher = createCipheriv('aes-256-gcm', replyKey, nonce)
  return Buffer.concat([nonce, cipher.update(pad(encode(reply))), cipher.final(), cipher.getAuthTag()])
}

export function openReply(replyKey: Uint8Array, box: Uint8Array): unknown {
  const reply = Reply.parse(decode(unpad(openBox(replyKey, box))))
  if ('code' in reply) throw new Error(`The node refused a request: ${reply.code}`)
  return decode(reply.body)
}

export const Package = z.object({ blob: z.string(), size: z.int().max(32 * KIB * KIB), key: z.string() })
export type Package = z.infer<typeof Package>
export const Content = z.object({
  title: z.string().optional(),
  units: z.array(z.object({ role: z.string(), text: z.string() })),
})

/** Returns the whole conversation. The attached files, which follow the manifest, are skipped. */
export function openPackage(post: string, { blob, size, key }: Package, box: Uint8Array): z.infer<typeof Content> {
  const cid = `b${base32(Uint8Array.of(0x01, 0x55, 0x12, 0x20, ...sha256(box)))}`
  if (box.length !== size || cid !== blob) throw new Error('The package is not the one that the post names.')
  const manifest = unpad(openBox(base64url.decode(key), box, `vivim/v1/share-package/${post}`))
  return Content.parse(JSON.parse(manifest.toString()).content)
}
