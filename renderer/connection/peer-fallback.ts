/** Sends requests over HTTPS while it works, and over libp2p otherwise. The route is chosen again after each failure. */
import type { Did } from '../../node-core/contract/ids.ts'
import type { Fetch } from '../client.ts'
import type { PairedDevice } from '../device/key.ts'
import { unlessAborted } from '../waiting.ts'
import type { PeerLink } from './libp2p-link.ts'
import { dialableHere } from './webrtc-direct.ts'

const PROBE_TIMEOUT_MS = 3000
/** How long to wait before probing HTTPS again while on libp2p, and before dialling again after a failure. */
const RETRY_MS = 20_000

export type PeerFallback = (device: PairedDevice, input: RequestInfo | URL, init: RequestInit | undefined) => Promise<Response>

export function createPeerFallback(
  plain: Fetch,
  overHttps: (device: PairedDevice) => Promise<Fetch>,
  onRoute: (route: 'https' | 'peer') => void,
): PeerFallback {
  let link: (PeerLink & { instance: Did }) | undefined
  let dialDue = AbortSignal.abort()
  /** Resolves to the link to use, or to undefined for HTTPS. Reset to choose again. */
  let choice: Promise<PeerLink | undefined> | undefined
  async function choose({ instance, peerAddresses = [] }: PairedDevice): Promise<PeerLink | undefined> {
    if (!navigator.onLine || (await isHttpsUp(plain))) return undefined
    if (link?.instance === instance && link.isOpen()) return link
    if (!dialDue.aborted) return undefined
    const addresses = await dialableHere(peerAddresses)
    if (addresses.length === 0) return undefined
    try {
      link = { ...(await (await import('./libp2p-link.ts')).dialNode(instance, addresses)), instance }
      return link
    } catch {
      dialDue = AbortSignal.timeout(RETRY_MS)
      return undefined
    }
  }
  let probeDue = AbortSignal.abort()
  function returnToHttpsIfUp(): void {
    if (!probeDue.aborted) return
    probeDue = AbortSignal.timeout(RETRY_MS)
    void isHttpsUp(plain).then((up) => {
      if (up) choice = undefined
    })
  }

  async function send(device: PairedDevice, input: RequestInfo | URL, init: RequestInit | undefined): Promise<Response> {
    if (link && !link.isOpen()) {
      link = undefined
      choice = undefined
    }
    choice ??= choose(device)
    const used = choice
    // Requests share a dial, so the signal ends only this one's wait. The offline cache relies on that timeout.
    const peer = await unlessAborted(used, init?.signal)
    onRoute(peer ? 'peer' : 'https')
    if (peer) returnToHttpsIfUp()
    const doubt = () => {
      if (choice === used) choice = undefined
    }
    // A dead address may never answer.
    const slow = setTimeout(doubt, PROBE_TIMEOUT_MS)
    try {
      const response = await (peer?.fetch ?? (await overHttps(device)))(input, init)
      if (isProxyError(response)) throw new TypeError(`The proxy answered ${response.status}.`)
      return response
    } catch (error) {
      if (!init?.signal?.aborted) doubt()
      throw error
    } finally {
      clearTimeout(slow)
    }
  }

  return async (device, input, init) => {
    try {
      return await send(device, input, init)
    } catch (error) {
      // A write may have reached the node, so only reads are repeated.
      if (init?.signal?.aborted || (init?.method ?? 'GET') !== 'GET') throw error
      return await send(device, input, init)
    }
  }
}

/** The node's own errors are problem documents. A tunnel without its node answers with a page of its own. */
const isProxyError = ({ status, headers }: Response): boolean =>
  (status === 404 || status >= 500) && !headers.get('content-type')?.includes('problem+json')

async function isHttpsUp(fetch: Fetch): Promise<boolean> {
  try {
    const response = await fetch('/healthz', { cache: 'no-store', signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) })
    await response.json()
    return response.ok
  } catch {
    return false
  }
}
