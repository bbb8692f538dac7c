/** Follows one account over HTTP, prints the private shares that it gets, and replies to them. Each line of output is JSON. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { decode, encode } from '@ipld/dag-cbor'
import { base64urlnopad as base64url } from '@scure/base'
import { z } from 'zod'
import {
  Content,
  KIB,
  openEnvelope,
  openPackage,
  openReply,
  Package,
  type Payload,
  postId,
  randomId,
  sealEnvelope,
  sealReply,
} from './peer-envelope.ts'
import {
  Bytes,
  type Card,
  HOUR,
  newIdentity,
  Refusal,
  signFor,
  signStatement,
  verifyCard,
  verifySignature,
  withPurpose,
} from './peer-identity.ts'

const [nodeUrl = '', handle, replyText = 'Thank you.'] = process.argv.slice(2)
if (!URL.canParse(nodeUrl) || !handle) throw new Error('Usage: node peer.ts NODE_URL HANDLE [REPLY]')

const followed = await findCard()
const server = createServer().listen(0, '127.0.0.1')
await once(server, 'listening')
const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
const self = newIdentity(origin)
const profile = { handle: 'peer', name: 'Example peer', bio: '', updated: Date.now() }
const print = (event: string, fields: object = {}): void => console.log(JSON.stringify({ event, ...fields }))

// Sending

async function fetchFromNode(path: string, init?: RequestInit): Promise<Response> {
  const response = await fetch(new URL(path, nodeUrl), { ...init, redirect: 'error', signal: AbortSignal.timeout(10_000) })
  if (!response.ok) throw new Error(`${path} answered ${response.status}: ${await response.text()}`)
  return response
}

async function findCard(): Promise<Card> {
  const webfinger = await fetchFromNode(`/.well-known/webfinger?resource=acct:${handle}@${new URL(nodeUrl).host}`)
  const { links } = z
    .object({ links: z.array(z.object({ rel: z.string(), href: z.string().optional() })) })
    .parse(await webfinger.json())
  const account = links.find(({ rel }) => rel === 'self')?.href?.split('/actor/')[1]
  const contact = await fetchFromNode(`/.well-known/vivim/contacts/${account}`)
  const card = verifyCard(base64url.decode(z.object({ card: z.string() }).parse(await contact.json()).card))
  if (card.account !== account) throw new Error('The card belongs to another account.')
  return card
}

let lastTime = 0
async function send(type: string, body: object, replyKey?: Uint8Array): Promise<Uint8Array> {
  lastTime = Math.max(lastTime + 1, Date.now())
  const payload = { id: randomId(), type, time: lastTime, body: encode(body), ...(replyKey && { replyKey }) }
  const response = await fetchFromNode('/inbox', {
    method: 'POST',
    headers: { 'content-type': 'application/activity+json' },
    body: JSON.stringify(await sealEnvelope(self, followed, payload)),
  })
  return response.bytes()
}

async function download(id: string, { blob, size }: Package): Promise<Uint8Array> {
  const pieces: Uint8Array[] = []
  try {
    for (let offset = 0; offset < size; offset += 512 * KIB) {
      const replyKey = randomBytes(32)
      const reply = openReply(replyKey, await send('post.piece', { id, blob, offset }, replyKey))
      pieces.push(z.object({ bytes: Bytes }).parse(reply).bytes)
    }
  } catch (error) {
    // The post itself is valid, so the node should send it again.
    throw new Refusal('unavailable', String(error))
  }
  return Buffer.concat(pieces)
}

async function replyTo(id: string): Promise<void> {
  const reply = { key: randomId(), post: { id, author: followed.account }, text: replyText, published: Date.now(), public: false }
  await send('feed.reply', { ...reply, proof: signStatement(self, 'feed.reply-statement', reply) })
  print('replied', { id })
}

// Receiving

const Revision = z.object({ key: z.string(), revision: z.int() })
const DirectPost = z.object({
  post: Revision.extend({
    permissions: z.object({ comment: z.boolean() }),
    content: Content,
    package: Package.optional(),
    truncated: z.boolean().optional(),
    limited: z.boolean().optional(),
  }),
  inline: Bytes.optional(),
})
/** The latest revision of each post. A deleted post stays listed, because its deletion can overtake it. */
const revisions = new Map<string, number>()
const handled = new Set<string>()

async function receivePost({ post, inline }: z.infer<typeof DirectPost>): Promise<void> {
  if (post.limited) throw new Refusal('envelope-invalid', 'This peer does not open posts with limited views.')
  const id = postId(followed.account, post.key)
  const content =
    post.truncated && post.package ? openPackage(id, post.package, inline ?? (await download(id, post.package))) : post.content
  const previous = revisions.get(id)
  if (previous !== undefined && previous >= post.revision) return
  revisions.set(id, post.revision)
  print('share', { id, ...content })
  if (previous === undefined && post.permissions.comment) replyTo(id).catch(console.error)
}

function receiveDeletion({ key, revision }: z.infer<typeof Revision>): void {
  const id = postId(followed.account, key)
  if ((revisions.get(id) ?? 0) > revision) return
  revisions.set(id, revision)
  print('deleted', { id })
}

/** Every follower gets these, and the node would show its user each refusal as a failed delivery. */
const IGNORED = ['feed.thread', 'post.publish', 'post.update', 'people.profile', 'delivery.card']

async function receiveMessage({ type, body }: Payload): Promise<Response> {
  if (type === 'people.accept') print('accepted')
  else if (type === 'post.direct') await receivePost(DirectPost.parse(decode(body)))
  else if (type === 'post.delete') receiveDeletion(Revision.parse(decode(body)))
  else if (IGNORED.includes(type)) print('ignored', { type })
  else throw new Refusal('envelope-invalid', `This peer does not take ${type}.`)
  return new Response(null, { status: 202 })
}

function answerRequest({ type, time }: Payload, replyKey: Uint8Array): Response {
  if (Math.abs(Date.now() - time) > HOUR) throw new Refusal('envelope-expired', 'The request is too old, or dated ahead.')
  const reply = type === 'people.get-profile' ? { body: encode(profile) } : { code: 'envelope-invalid' }
  return new Response(Buffer.from(sealReply(replyKey, reply)), { headers: { 'content-type': 'application/octet-stream' } })
}

async function receiveEnvelope(envelope: unknown): Promise<Response> {
  const { sender, payload } = await openEnvelope(self, envelope)
  if (sender.account !== followed.account) throw new Refusal('forbidden', 'This peer does not follow the sender.')
  const key = `${payload.type} ${payload.id}`
  if (handled.has(key)) throw new Refusal('envelope-replayed', 'The message was handled before.')
  const response = payload.replyKey ? answerRequest(payload, payload.replyKey) : await receiveMessage(payload)
  handled.add(key)
  return response
}

// The HTTP server

/** This minute's nonce, and the previous one. */
let nonces: [string, string] = [randomId(), randomId()]
setInterval(() => {
  nonces = [randomId(), nonces[0]]
}, 60_000)

const Handshake = z.object({
  client: z.string(),
  clientUrl: z.string().nullable(),
  clientNonce: z.string(),
  server: z.literal(self.instance.did),
  serverUrl: z.literal(origin),
  serverNonce: z.string().refine((nonce) => nonces.includes(nonce)),
  time: z.int().refine((time) => Math.abs(Date.now() - time) <= HOUR),
  signature: z.string(),
})

function answerHandshake(body: unknown): Response {
  const { signature, ...transcript } = Handshake.parse(body)
  verifySignature(transcript.client, withPurpose('handshake', encode(['client', transcript])), base64url.decode(signature))
  return Response.json({ signature: base64url.encode(signFor('handshake', self.instance, encode(['server', transcript]))) })
}

async function* limited(request: IncomingMessage): AsyncGenerator<Buffer> {
  let size = 0
  for await (const chunk of request) {
    size += chunk.length
    if (size > KIB * KIB) throw new Error('The body is over 1 MiB.')
    yield chunk
  }
}

async function route(request: IncomingMessage): Promise<Response> {
  switch (`${request.method} ${decodeURIComponent(request.url ?? '')}`) {
    case `GET /.well-known/vivim/contacts/${self.account}`:
      return Response.json({ account: self.account, card: base64url.encode(self.card) })
    case 'GET /.well-known/vivim':
      return Response.json({ protocol: 1, instance: self.instance.did, nonce: nonces[0] })
    case 'POST /.well-known/vivim/handshake':
      return answerHandshake(await json(limited(request)))
    case 'POST /inbox':
      return receiveEnvelope(await json(limited(request)))
    default:
      throw new Refusal('not-found', `This peer does not serve ${request.url}.`)
  }
}

function refuse(error: unknown): Response {
  const { code, status, message } = error instanceof Refusal ? error : new Refusal('envelope-invalid', String(error))
  print('refused', { code, message })
  return Response.json({ type: `urn:vivim:error:${code}`, code }, { status })
}

server.on('request', async (request, response) => {
  const answer = await route(request).catch(refuse)
  response.writeHead(answer.status, Object.fromEntries(answer.headers)).end(await answer.bytes())
})
print('listening', { account: self.account, origin })
await send('people.follow', { profile })
