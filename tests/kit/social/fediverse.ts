/** A scriptable Fediverse server on loopback. It signs and verifies without the product's code. */
import { generateKeyPairSync, hash, type KeyObject, randomUUID, sign, verify } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'

// biome-ignore lint/suspicious/noExplicitAny: tests read arbitrary properties of documents
export type Json = any
export const STREAMS = 'https://www.w3.org/ns/activitystreams'
export const PUBLIC = `${STREAMS}#Public`
export const ACTIVITY_JSON = 'application/activity+json'

export const newKeys = () => generateKeyPairSync('rsa', { modulusLength: 2048 })
export const pemOf = (key: KeyObject): string => key.export({ type: 'spki', format: 'pem' }).toString()
export const getJson = async (url: string, accept = ACTIVITY_JSON): Promise<Json> =>
  (await fetch(url, { headers: { accept } })).json()
export const actorOf = ({ url, did }: { url: string; did: string }): string => `${url}/actor/${did}`

export interface Signing {
  keyId: string
  key: KeyObject
  algorithm?: string
  date?: Date
  /** A header to leave out of the signature. */
  omit?: string
}

/** Headers with a draft-cavage signature, for a POST if there is a body. */
export function signedHeaders(url: string, body: string | undefined, signing: Signing): Record<string, string> {
  const { keyId, key, algorithm = 'rsa-sha256', date = new Date(), omit } = signing
  const { host, pathname } = new URL(url)
  const headers = {
    date: date.toUTCString(),
    ...(body !== undefined && { 'digest': `SHA-256=${hash('sha256', body, 'base64')}`, 'content-type': ACTIVITY_JSON }),
  }
  const target = `${body === undefined ? 'get' : 'post'} ${pathname}`
  const fields = Object.entries({ '(request-target)': target, host, ...headers }).filter(([name]) => name !== omit)
  const base = Buffer.from(fields.map((field) => field.join(': ')).join('\n'))
  const value = sign(key.asymmetricKeyType === 'rsa' ? 'sha256' : null, base, key).toString('base64')
  const names = fields.map(([name]) => name).join(' ')
  return { ...headers, signature: `keyId="${keyId}",algorithm="${algorithm}",headers="${names}",signature="${value}"` }
}

export async function post(
  url: string,
  body: string,
  headers: Record<string, string> = {},
): Promise<{ status: number; code?: string }> {
  const response = await fetch(url, { method: 'POST', body, headers: { 'content-type': ACTIVITY_JSON, ...headers } })
  return { ...JSON.parse((await response.text()) || '{}'), status: response.status }
}

export type Fediverse = Awaited<ReturnType<typeof startFediverse>>
export type FediverseActor = ReturnType<Fediverse['actor']>

/** Like Mastodon in secure mode, it refuses unsigned requests for actors and posts unless `open` is set. */
export async function startFediverse({ open = false } = {}) {
  const defaultKeys = newKeys()
  const documents = new Map<string, Json>()
  const requests: { url: string; headers: IncomingHttpHeaders; body: string }[] = []
  const received: Json[] = []
  const refusals = new Map<string, number>()
  const refused: Json[] = []
  const publicKeys = new Map<string, Json>()

  async function signerOf({ method, url, headers }: IncomingMessage, body: string): Promise<string | undefined> {
    const fields = Object.fromEntries(
      [...String(headers['signature']).matchAll(/(\w+)="([^"]*)"/g)].map((match) => match.slice(1)),
    )
    if (fields.algorithm !== 'rsa-sha256' || fields.headers !== `(request-target) host date${body && ' digest'}`) return undefined
    const key = publicKeys.get(fields.keyId) ?? (await getJson(fields.keyId)).publicKey
    publicKeys.set(fields.keyId, key)
    const digest = body && `\ndigest: SHA-256=${hash('sha256', body, 'base64')}`
    const base = `(request-target): ${method?.toLowerCase()} ${url}\nhost: ${headers.host}\ndate: ${headers.date}${digest}`
    const valid = verify('sha256', Buffer.from(base), key.publicKeyPem, Buffer.from(fields.signature, 'base64'))
    return valid && key.id === fields.keyId ? key.owner : undefined
  }

  async function respond(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const url = new URL(request.url ?? '', origin)
    const body = await text(request)
    requests.push({ url: url.href, headers: request.headers, body })
    if (body && !documents.has(url.href)) {
      const activity = JSON.parse(body)
      if ((await signerOf(request, body)) !== activity.actor) return response.writeHead(401).end()
      const status = refusals.get(activity.type)
      if (status) refused.push(activity)
      else received.push(activity)
      return response.writeHead(status ?? 202).end()
    }
    const resource = url.searchParams.get('resource')
    const document = documents.get(resource ?? url.href)
    if (!document) return response.writeHead(404).end()
    if (typeof document === 'function') return document(response)
    if (!open && !resource && !(await signerOf(request, ''))) return response.writeHead(401).end()
    return response
      .writeHead(200, { 'content-type': resource ? 'application/jrd+json' : ACTIVITY_JSON })
      .end(JSON.stringify(document))
  }
  const server = createServer((request, response) => void respond(request, response).catch(() => response.writeHead(500).end()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const origin = `http://${host}`

  function actor(name: string, keys = defaultKeys) {
    const id = `${origin}/users/${name}`
    const address = `${name}@${host}`
    const signing: Signing = { keyId: `${id}#main-key`, key: keys.privateKey }
    const document: Json = {
      '@context': [STREAMS, 'https://w3id.org/security/v1'],
      id,
      type: 'Person',
      preferredUsername: name,
      inbox: `${id}/inbox`,
      followers: `${id}/followers`,
      endpoints: { sharedInbox: `${origin}/inbox` },
      publicKey: { id: signing.keyId, owner: id, publicKeyPem: pemOf(keys.publicKey) },
    }
    documents.set(id, document)
    documents.set(`acct:${address}`, { subject: `acct:${address}`, links: [{ rel: 'self', type: ACTIVITY_JSON, href: id }] })
    return {
      id,
      address,
      document,
      signing,
      activity: (type: string, object: Json, fields: Json = {}): Json => ({
        '@context': STREAMS,
        id: `${id}/activities/${randomUUID()}`,
        type,
        actor: id,
        object,
        ...fields,
      }),
      note(content: string, fields: Json = {}): Json {
        const published = new Date().toISOString()
        const note = {
          id: `${id}/notes/${randomUUID()}`,
          type: 'Note',
          attributedTo: id,
          to: [PUBLIC],
          published,
          content,
          ...fields,
        }
        documents.set(note.id, note)
        return note
      },
      /** Posts to the shared inbox of `node` and returns the status. */
      async send(node: { url: string }, activity: Json, overrides: Partial<Signing> = {}): Promise<number> {
        const [url, body] = [`${node.url}/inbox`, JSON.stringify(activity)]
        return (await post(url, body, signedHeaders(url, body, { ...signing, ...overrides }))).status
      },
    }
  }

  return {
    origin,
    host,
    /** By URL or WebFinger resource. A function writes the response itself. */
    documents,
    requests,
    /** The activities that arrived with their actor's valid signature. */
    received,
    /** The HTTP status with which to refuse each type of activity. */
    refusals,
    refused,
    actor,
    close(): void {
      server.close()
      server.closeAllConnections()
    },
  }
}
