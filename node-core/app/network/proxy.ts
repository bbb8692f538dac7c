/** What the node knows about the reverse proxy in front of it. */
import { probeProxy } from '../../adapters/web/proxy-probe.ts'
import type { Config } from '../../config/config.ts'
import { isOverlayHost } from '../../contract/tunnel.ts'
import type { Clock } from '../../ports/clock.ts'

const PROBE_TIMEOUT_MS = 3000
const REMEMBER_MS = 60_000

/** Returns a function that finds out whether requests to the public URL arrive looking as if a local program had made them. */
export function watchProxy({ publicUrl, torOnly }: Pick<Config, 'publicUrl' | 'torOnly'>, clock: Clock): () => Promise<boolean> {
  if (!publicUrl || torOnly || isOverlayHost(new URL(publicUrl).hostname)) return async () => false
  let checked = -Infinity
  let looksLocal = Promise.resolve(false)
  return () => {
    if (clock.monotonic() < checked + REMEMBER_MS) return looksLocal
    checked = clock.monotonic()
    const before = looksLocal
    // A visitor can make the probe fail by using up the rate limit, which the probe shares if the proxy names no clients.
    looksLocal = probeProxy(publicUrl, 'plain', AbortSignal.timeout(PROBE_TIMEOUT_MS)).then(
      ({ seen, status }) => seen?.looksLocal ?? (status === 429 || before),
    )
    return looksLocal
  }
}
