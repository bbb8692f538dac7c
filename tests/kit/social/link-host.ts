/**
 * A small imitation of PrivateBin's JSON API and front page, with the faults of a stranger's server. `tests/social/links/link-format.test.ts`
 * checks it with an independent client.
 */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { findLink } from '../../../node-core/contract/social/links/address.ts'
import { decryptMessage, encryptMessage } from '../../../node-core/contract/social/links/cipher.ts'
import { privateBin } from '../../../node-core/contract/social/links/privatebin.ts'
import { openLink, type ReaderDeps } from '../../../node-core/contract/social/links/reader.ts'

interface Document {
  adata: unknown[]
  ct: string
  token: string
  expires: number | undefined
  comments: Record<string, unknown>[]
}
export type Operation = 'page' | 'create' | 'read' | 'comment' | 'delete'

const defaults = () => ({
  /** In seconds; 0 is without end. */
  lifetimes: { '5min': 300, '1hour': 3600, '1day': 86_400, '1week': 604_800, 'never': 0 } as Record<string, number>,
  /** Replaces the lifetime that was asked for. */
  forced: undefined as number | undefined,
  discussions: true,
  /** 2.1.1 checks the ids that a comment authenticates, and its page always adds them. */
  version: '2.1.1' as '2.0.6' | '2.1.1',
  /** The option `discussionrequireauthenticatedids` of 2.1.1. */
  requiresIds: false,
  compression: 'zlib',
  formatters: ['plaintext', 'markdown'],
  /** The hosts that it lists at `/directory`, as PrivateBin's directory does. */
  directory: [] as string[],
  /** Answers instead of the host, if it returns true. */
  fault: undefined as ((operation: Operation, response: ServerResponse) => unknown) | undefined,
})

export const refuse = (response: ServerResponse, message = 'No.'): ServerResponse =>
  response.end(JSON.stringify({ status: 1, message }))

export async function linkHost(now: () => number = Date.now) {
  const documents = new Map<string, Document>()
  const requests: { operation: Operation; agent: string | undefined; seen: string }[] = []
  const settings = defaults()

  const page = (): string =>
    `<title>PrivateBin</title><body role="document" data-compression="${settings.compression}"><select id="pasteFormatter">${settings.formatters.map((name) => `<option value="${name}">`).join('')}</select><select id="pasteExpiration">${Object.keys(
      settings.lifetimes,
    )
      .map((name) => `<option value="${name}">`)
      .join('')}</select>${settings.discussions ? '<input id="opendiscussion">' : ''}`

  /** Undefined is a refusal. */
  function answer(
    operation: Operation,
    id: string,
    { adata, ct, meta, deletetoken, parentid }: Record<string, never>,
  ): object | undefined {
    if ((documents.get(id)?.expires ?? Infinity) < now()) documents.delete(id)
    const found = documents.get(id)
    const made = randomBytes(8).toString('hex')
    if (operation === 'create') {
      if (!adata || !ct || (adata[2] === 1 && !settings.discussions)) return undefined
      const seconds = settings.forced ?? settings.lifetimes[meta?.['expire'] ?? ''] ?? 604_800
      const token = randomBytes(32).toString('hex')
      documents.set(made, { adata, ct, token, expires: seconds ? now() + seconds * 1000 : undefined, comments: [] })
      return { id: made, url: `/?${made}`, deletetoken: token }
    }
    if (!found) return undefined
    if (operation === 'delete') return found.token === deletetoken && documents.delete(id) ? { id } : undefined
    if (operation === 'read') {
      const lifetime = found.expires ? { time_to_live: Math.floor((found.expires - now()) / 1000) } : []
      return { id, v: 2, adata: found.adata, ct: found.ct, meta: lifetime, comments: found.comments }
    }
    if (found.adata[2] !== 1) return undefined
    const ids = (adata as unknown[] | undefined)?.slice(8) ?? []
    const isAccepted = ids.length === 0 ? !settings.requiresIds : isDeepStrictEqual(ids, [id, parentid])
    if (settings.version === '2.1.1' && !isAccepted) return undefined
    found.comments.push({ id: made, parentid, v: 2, adata, ct, meta: { created: Math.floor(now() / 1000) } })
    return { id: made }
  }

  const server = createServer(async (request, response) => {
    const { pathname, search, searchParams } = new URL(request.url ?? '', 'http://host')
    const sent = await text(request)
    const body = sent ? JSON.parse(sent) : {}
    const isJson = request.headers.accept === 'application/json' || request.headers['x-requested-with'] === 'JSONHttpRequest'
    const written = body.deletetoken ? 'delete' : body.pasteid ? 'comment' : 'create'
    const operation = sent ? written : isJson ? 'read' : 'page'
    requests.push({ operation, agent: request.headers['user-agent'], seen: request.url + sent })
    response.setHeader('access-control-allow-origin', '*')
    if (await settings.fault?.(operation, response)) return
    if (pathname === '/directory') return void response.end(JSON.stringify(settings.directory.map((url) => ({ url }))))
    if (searchParams.has('jsonld')) return void response.end(JSON.stringify({ '@context': { v: { '@value': 2 } } }))
    if (operation === 'page') return void response.end(page())
    const result = answer(operation, body.pasteid ?? searchParams.get('pasteid') ?? search.slice(1), body)
    if (result) response.end(JSON.stringify({ status: 0, ...result }))
    else refuse(response)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  return {
    url,
    /** Comments as the host's own page does. */
    async commentOnPage(link: string | null, nickname: string, comment: string): Promise<void> {
      const { id, secret } = hostedAddress(link)
      const beside: Parameters<typeof encryptMessage>[3] = { ids: settings.version === '2.1.1' ? [id, id] : [] }
      const encrypted = await encryptMessage(secret, JSON.stringify({ comment, nickname }), randomBytes, beside, 'zlib')
      await privateBin(guestDeps.send, url).comment(id, encrypted)
    },
    documents,
    requests,
    settings,
    count: (operation: Operation): number => requests.filter((one) => one.operation === operation).length,
    /** Keeps the documents. */
    reset(): void {
      Object.assign(settings, defaults())
      requests.length = 0
    },
    async [Symbol.asyncDispose](): Promise<void> {
      server.close().closeAllConnections()
    },
  }
}
export type LinkHost = Awaited<ReturnType<typeof linkHost>>

/** What the link page has in a browser. */
export const guestDeps: ReaderDeps = {
  async send(url, { headers, body }) {
    const response = await fetch(url, { headers, ...(body && { method: 'POST', body }) })
    return { status: response.status, body: await response.bytes() }
  },
  random: randomBytes,
  now: Date.now,
  wait: setTimeout,
}

export function addressOf(link: string | null) {
  const address = findLink(link ?? '')
  if (!address) throw new Error(`Not a link: ${link}`)
  return address
}

export function hostedAddress(link: string | null) {
  const address = addressOf(link)
  if (address.kind !== 'hosted') throw new Error(`Not a hosted link: ${link}`)
  return address
}

/** Opens a link as the link page does. */
export const visit = (link: string | null) => openLink(guestDeps, addressOf(link))

/** The replies that the link page shows. */
export const threadOf = async (link: string | null) => (await (await visit(link)).thread())?.replies

/** The text that the host's own page shows. */
export async function hostPageOf(link: string | null): Promise<string> {
  const address = addressOf(link)
  const document = address.kind === 'hosted' && (await privateBin(guestDeps.send, address.host).read(address.id))
  if (!document) throw new Error(`Not uploaded: ${link}`)
  return (await decryptMessage(address.secret, document, z.object({ paste: z.string() }), Infinity)).paste
}
