/** Keeps ports open on the home router. One loop does all the work, so the number of requests per hour is constant. */
import { randomInt } from 'node:crypto'
import { backoff } from '../../contract/backoff.ts'
import { isPublicAddress } from '../web/addresses.ts'
import { findGateway, type Gateway, localNetworks, UpnpError } from './gateway.ts'

const TICK_MS = 5000
const CHECK_MS = 60_000
const RENEW_MS = 20 * 60_000
const LEASE_SECONDS = 3600
const SEARCH_DELAYS = { first: 15_000, most: 600_000 }
const CONFLICT = 718
/** Routers that allow only permanent leases answer 725, or 402 (invalid arguments). */
const LEASE_REFUSALS = [725, 402]

export interface Port {
  readonly protocol: 'tcp' | 'udp'
  readonly port: number
}
export interface Mapping extends Port {
  readonly externalHost: string
  readonly externalPort: number
}
interface Options {
  readonly ports: readonly Port[]
  /** Called with all mappings whenever they change. */
  onChange(mappings: readonly Mapping[]): void
  /** Wall-clock time, which also passes while the computer sleeps. */
  now(): number
  /** Resolves early when `stopped` aborts. */
  sleep(milliseconds: number): Promise<unknown>
  readonly stopped: AbortSignal
}

const keyOf = ({ protocol }: Port, externalPort: number) => ({
  NewRemoteHost: '',
  NewExternalPort: externalPort,
  NewProtocol: protocol.toUpperCase(),
})

/** Returns the external port, or undefined if the router refuses. */
export async function mapPort(gateway: Gateway, port: Port, preferred: number, signal: AbortSignal): Promise<number | undefined> {
  let [external, lease] = [preferred, LEASE_SECONDS]
  for (let attempt = 0; attempt < 4; attempt++) {
    const target = { NewInternalPort: port.port, NewInternalClient: gateway.client, NewEnabled: 1 }
    const fields = { ...keyOf(port, external), ...target, NewPortMappingDescription: 'VIVIM', NewLeaseDuration: lease }
    try {
      await gateway.run('AddPortMapping', fields, signal)
      return external
    } catch (error) {
      if (!(error instanceof UpnpError)) throw error
      if (error.code === CONFLICT) external = randomInt(20_000, 60_000)
      else if (lease > 0 && LEASE_REFUSALS.includes(error.code)) lease = 0
      else break
    }
  }
  return undefined
}

/** Runs until `stopped` aborts, then removes the mappings. */
export async function keepPortsMapped({ ports, onChange, now, sleep, stopped }: Options): Promise<void> {
  let gateway: Gateway | undefined
  let mappings: Mapping[] = []
  let renewed = { host: '', time: 0 }
  let failures = 0

  async function check(router: Gateway): Promise<Mapping[]> {
    const externalHost = (await router.run('GetExternalIPAddress', {}, stopped))('NewExternalIPAddress')
    // Behind a second NAT, as with many mobile providers, a mapping leads nowhere.
    if (!/^[\d.]+$/.test(externalHost) || !isPublicAddress(externalHost)) return []
    if (externalHost === renewed.host && mappings.length > 0 && Math.abs(now() - renewed.time) < RENEW_MS) return mappings
    const made: Mapping[] = []
    for (const port of ports) {
      const before = mappings.find((one) => one.protocol === port.protocol && one.port === port.port)
      const externalPort = await mapPort(router, port, before?.externalPort ?? port.port, stopped)
      if (externalPort) made.push({ ...port, externalHost, externalPort })
    }
    renewed = { host: externalHost, time: now() }
    return made
  }

  while (!stopped.aborted) {
    const networks = localNetworks().join()
    gateway ??= await findGateway(stopped)
    const current = await (gateway && check(gateway))?.catch(() => undefined)
    if (stopped.aborted) break
    if (JSON.stringify(current ?? []) !== JSON.stringify(mappings)) onChange(current ?? [])
    mappings = current ?? []
    failures = mappings.length > 0 ? 0 : failures + 1
    const [started, wait] = [now(), failures > 0 ? backoff(SEARCH_DELAYS, failures) : CHECK_MS]
    const hasMoved = (): boolean => localNetworks().join() !== networks
    while (!stopped.aborted && !hasMoved() && Math.abs(now() - started) < wait) await sleep(TICK_MS)
    if (!current || hasMoved()) {
      gateway = undefined
      renewed = { host: '', time: 0 }
    }
  }
  const signal = AbortSignal.timeout(1000)
  await Promise.allSettled(mappings.map((one) => gateway?.run('DeletePortMapping', keyOf(one, one.externalPort), signal)))
}
