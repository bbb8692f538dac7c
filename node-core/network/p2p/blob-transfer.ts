/** Lets features move a large blob between accounts over one stream. The feature decides who gets a ticket. */

import { buffer } from 'node:stream/consumers'
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { type BlobId, type Did, toBase32 } from '../../contract/ids.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import type { Delivery } from '../delivery/index.ts'
import { fetchBlob, serveBlobs } from './blob-stream.ts'
import { targetOfContact } from './delivery-link.ts'
import type { PeerHost } from './host.ts'
import { within } from './within.ts'

export interface BlobTransfer {
  /**
   * Returns a ticket, and announces this node as a provider. The id becomes public, so the blob must be ciphertext.
   * `authorize` runs again whenever a stream opens, and throws to refuse it. Error: `network-off`.
   */
  offer(account: Did, blob: BlobId, authorize: () => Promise<unknown>): Promise<string>
  /** The verified bytes, or undefined if libp2p could not deliver them. */
  fetch(
    account: Did,
    from: string,
    blob: { id: BlobId; size: number },
    getTicket: () => Promise<string>,
    signal: AbortSignal,
  ): Promise<Uint8Array | undefined>
}

const TICKET_LIMITS = { ...entryLimit(4096), ttl: 10 * MINUTE }

export function createBlobTransfer(
  { blobs, random }: ContextWith<'blobs' | 'random'>,
  host: PeerHost,
  delivery: Pick<Delivery, 'contact'>,
): BlobTransfer {
  const offers = new LRUCache<string, { account: Did; blob: BlobId; authorize(): Promise<unknown> }>(TICKET_LIMITS)
  const announced = new LRUCache<BlobId, true>(TICKET_LIMITS)
  host.use((peer) =>
    serveBlobs(peer, async ({ id, ticket, offset }) => {
      const offer = offers.get(ticket)
      if (offer?.blob !== id) throw new VivimError('blob-not-found')
      await offer.authorize()
      const size = await blobs.size(offer.account, offer.blob)
      if (size === undefined || offset >= size) throw new VivimError('blob-not-found')
      return blobs.read(offer.account, offer.blob, { start: offset, end: size })
    }),
  )
  return {
    async offer(account, blob, authorize) {
      const peer = await host.peer()
      const ticket = toBase32(random(16))
      offers.set(ticket, { account, blob, authorize })
      if (!announced.has(blob)) {
        announced.set(blob, true)
        void peer.dht.provide(blob, within(peer, 10_000))
      }
      return ticket
    },
    async fetch(account, from, blob, getTicket, signal) {
      const peer = host.current()
      const contact = await delivery.contact(account, from)
      const target = contact && targetOfContact(contact)
      if (!peer || !target?.addresses?.length || target.id === peer.id) return undefined
      return await getTicket()
        .then((ticket) => buffer(fetchBlob(peer, { ...blob, ticket }, [target], signal)))
        .catch(() => undefined)
    },
  }
}
