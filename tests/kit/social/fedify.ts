/** A Fedify server on loopback with one actor. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { createFederation, generateCryptoKeyPair, type InboxContext, MemoryKvStore } from '@fedify/fedify'
import { Activity, Person } from '@fedify/vocab'
import { getDocumentLoader, preloadedContexts } from '@fedify/vocab-runtime'

const load = getDocumentLoader({ allowPrivateAddress: true })
/** Loads bundled contexts and loopback URLs only. */
const loader: typeof load = (url, options) =>
  url in preloadedContexts || url.startsWith('http://127.0.0.1:')
    ? load(url, options)
    : Promise.reject(new Error(`Refused ${url}`))
export const loaders = { documentLoader: loader, contextLoader: loader }

export async function startFedify(
  identifier: string,
  onActivity: (context: InboxContext<void>, activity: Activity) => Promise<void>,
) {
  const rsa = { name: 'RSASSA-PKCS1-v1_5', modulusLength: 2048, publicExponent: new Uint8Array([1, 0, 1]), hash: 'SHA-256' }
  const keys = [await crypto.subtle.generateKey(rsa, true, ['sign', 'verify']), await generateCryptoKeyPair('Ed25519')]
  const federation = createFederation<void>({ kv: new MemoryKvStore(), allowPrivateAddress: true })
  federation
    .setActorDispatcher('/users/{identifier}', async (context) => {
      const pairs = await context.getActorKeyPairs(identifier)
      return new Person({
        id: context.getActorUri(identifier),
        preferredUsername: identifier,
        inbox: context.getInboxUri(identifier),
        outbox: context.getOutboxUri(identifier),
        publicKey: pairs[0]?.cryptographicKey ?? null,
        assertionMethods: pairs.map(({ multikey }) => multikey),
      })
    })
    .setKeyPairsDispatcher(() => keys)
  const outbox: Activity[] = []
  federation
    .setOutboxDispatcher('/users/{identifier}/outbox', (_context, _identifier, cursor) =>
      cursor === null ? null : { items: outbox },
    )
    .setFirstCursor(() => '0')
  federation.setInboxListeners('/users/{identifier}/inbox', '/inbox').on(Activity, onActivity)

  const server = createServer(async (incoming, outgoing) => {
    const { method = 'GET', url, headers } = incoming
    const body = method === 'POST' ? await buffer(incoming) : null
    const request = new Request(origin + url, { method, headers: headers as Record<string, string>, body })
    const response = await federation.fetch(request, { contextData: undefined })
    outgoing.writeHead(response.status, Object.fromEntries(response.headers)).end(await response.text())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const origin: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return {
    origin,
    outbox,
    context: federation.createContext(new URL(origin), undefined),
    close(): void {
      server.close()
      server.closeAllConnections()
    },
  }
}
