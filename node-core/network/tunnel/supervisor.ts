/** Keeps one tunnel open: reconnects, renews its certificate and checks that its address leads here. */

import { setTimeout as delay } from 'node:timers/promises'
import type { TunnelStatus } from '../../contract/api/tunnel.ts'
import { backoff } from '../../contract/backoff.ts'
import { type TunnelSettings, traitsOf } from '../../contract/tunnel.ts'
import type { Clock } from '../../ports/clock.ts'
import { type TunnelEndpoint, TunnelError, type TunnelProvider } from '../../ports/tunnel.ts'

export interface SupervisorDeps {
  readonly clock: Clock
  load(settings: TunnelSettings): Promise<{ provider: TunnelProvider; endpoint: TunnelEndpoint }>
  /** Requests the public address from outside. Never throws. */
  probe(url: string, signal: AbortSignal): Promise<TunnelStatus['reachability']>
  /** Called when the tunnel starts to serve at `url`. */
  onAddress(url: string): void
  onError(error: unknown): void
}
export interface Supervisor {
  status(): Pick<TunnelStatus, 'state' | 'reachability' | 'problem'>
  check(): Promise<void>
  /** Resolves once the provider has stopped. */
  stop(): Promise<void>
}

const MAX_RETRY_MS = 30_000
const MAX_LOCAL_RETRY_MS = 5000
const MAINTENANCE_MS = 60_000
/** A restart changes a temporary address, so a short outage must not cause one. */
const MAX_FAILED_CHECKS = 5

const pause = (milliseconds: number, signal: AbortSignal): Promise<void> =>
  delay(milliseconds, undefined, { signal, ref: false }).catch(() => {})

export const problemOf = ({ code, message, step, link }: TunnelError): NonNullable<TunnelStatus['problem']> => ({
  code,
  text: message,
  ...(step && { step }),
  ...(link && { link }),
})

export function superviseTunnel(initial: TunnelSettings, deps: SupervisorDeps): Supervisor {
  const stopping = new AbortController()
  let settings = initial
  let serving: { url: string; signal: AbortSignal } | undefined
  let reachability: TunnelStatus['reachability'] = 'unknown'
  let problem: TunnelError | undefined
  let failedAttempts = 0

  function report(error: unknown): void {
    if (!(error instanceof TunnelError)) deps.onError(error)
    problem = error instanceof TunnelError ? error : new TunnelError('connection', 'The tunnel failed. See the node’s log.')
  }
  async function check(): Promise<void> {
    const checked = serving
    const result = checked && (await deps.probe(checked.url, checked.signal))
    if (result && checked === serving) reachability = result
  }

  /**
   * Runs while the provider is connected. Throws when an address that has answered stops answering. One that never has is left
   * alone: a new name can take a while to resolve, and some networks cannot reach their own public address.
   */
  async function maintain(endpoint: TunnelEndpoint, url: string, signal: AbortSignal): Promise<void> {
    problem = undefined
    let hasAnswered = false
    let failedChecks = 0
    for (let round = 1; !signal.aborted; round++) {
      const { usable, error } = await endpoint.certify(new URL(url).hostname)
      if (signal.aborted) return
      problem = error
      if (!usable) serving = undefined
      else if (!serving) {
        serving = { url, signal }
        failedAttempts = 0
        if (!traitsOf(settings).temporary) settings = { ...settings, address: url }
        deps.onAddress(url)
      }
      await check()
      if (signal.aborted) return
      hasAnswered ||= reachability === 'reachable'
      failedChecks = serving && (reachability === 'unreachable' || reachability === 'other-node') ? failedChecks + 1 : 0
      if (hasAnswered && failedChecks >= MAX_FAILED_CHECKS)
        throw new TunnelError('connection', 'The address stopped answering, so the tunnel is restarting. Check your connection.')
      await pause(backoff({ first: 1000, most: MAINTENANCE_MS }, round), signal)
    }
  }

  async function attempt(provider: TunnelProvider, endpoint: TunnelEndpoint): Promise<void> {
    const ended = new AbortController()
    const signal = AbortSignal.any([stopping.signal, ended.signal])
    let isConnected = false
    const connected = (url: string): void => {
      if (isConnected) return
      isConnected = true
      maintain(endpoint, url, signal).catch((error: unknown) => {
        report(error)
        ended.abort()
      })
    }
    await provider({ settings, endpoint, signal, connected, warn: report }).catch((error: unknown) => {
      failedAttempts++
      report(error)
    })
    ended.abort()
    serving = undefined
    reachability = 'unknown'
  }

  async function run(): Promise<void> {
    const { provider, endpoint } = await deps.load(settings)
    try {
      for (let failures = 0; !stopping.signal.aborted; failures++) {
        const started = deps.clock.now()
        await attempt(provider, endpoint)
        if (deps.clock.now() - started > MAX_RETRY_MS) failures = 0
        // A user who is installing or starting the program should not wait long for the node to notice.
        const most = problem?.step || problem?.code === 'program-missing' ? MAX_LOCAL_RETRY_MS : MAX_RETRY_MS
        await pause(backoff({ first: 1000, most }, failures + 1), stopping.signal)
      }
    } finally {
      endpoint.close()
    }
  }
  const running = run().catch(report)

  return {
    check,
    status: () => ({
      state: serving ? 'up' : 'connecting',
      reachability: serving ? reachability : 'unknown',
      problem: problem ? { ...problemOf(problem), ...(failedAttempts > 0 && { attempts: failedAttempts }) } : null,
    }),
    stop() {
      stopping.abort()
      return running
    },
  }
}
