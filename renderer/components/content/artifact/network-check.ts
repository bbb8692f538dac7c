/** Whether this browser can cut a frame off from the network altogether. */
import { PROBE_HEADER } from '../../../../node-core/contract/http/page-policy.ts'
import type { Fetch } from '../../../client.ts'

/** Timeout in milliseconds. Timing out counts as no. */
const timeoutMs = 5000

let answer: Promise<boolean> | undefined

/**
 * Probes from an isolated frame (`/artifact-check.html`) and fails closed. Tries the frame's address from the page first, because
 * a failed request to an unreachable address proves nothing.
 */
export function canIsolateNetwork(page: Document, fetch: Fetch): Promise<boolean> {
  answer ??= probe(page, fetch).then((closes) => {
    if (!closes) answer = undefined
    return closes
  })
  return answer
}

async function probe(page: Document, fetch: Fetch): Promise<boolean> {
  const reach = (address: string) =>
    fetch(address, { mode: 'no-cors', cache: 'no-store', credentials: 'omit' }).catch(() => undefined)
  const node = await reach('/healthz')
  const address = node?.headers.get(PROBE_HEADER)
  if (!node || (address && !(await reach(address)))) return false
  const frame = page.createElement('iframe')
  frame.src = `/artifact-check.html${address ? `#${address}` : ''}`
  frame.hidden = true
  frame.setAttribute('aria-hidden', 'true')
  return await new Promise<boolean>((resolve) => {
    const settle = (closes: boolean) => {
      clearTimeout(timer)
      window.removeEventListener('message', onMessage)
      frame.remove()
      resolve(closes)
    }
    const onMessage = ({ source, origin, data }: MessageEvent<unknown>) => {
      if (source !== frame.contentWindow || origin !== location.origin) return
      settle(typeof data === 'object' && data !== null && 'closed' in data && data.closed === true)
    }
    const timer = setTimeout(() => settle(false), timeoutMs)
    window.addEventListener('message', onMessage)
    page.body.append(frame)
  })
}
