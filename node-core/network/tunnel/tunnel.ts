/** Handlers for `contract/api/tunnel.ts`. Stores the user's choice, and gives the tunnel's address to delivery. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { tunnel as methods, TunnelStatus } from '../../contract/api/tunnel.ts'
import { VivimError } from '../../contract/errors.ts'
import { type TunnelChoice, type TunnelSettings, traitsOf, tunnelFault } from '../../contract/tunnel.ts'
import { createLock } from '../../util/lock.ts'
import type { Delivery } from '../delivery/index.ts'
import { activeRelays, type PeerHost } from '../p2p/index.ts'
import { NEEDS_RELAY } from './relay-provider.ts'
import { type Supervisor, type SupervisorDeps, superviseTunnel } from './supervisor.ts'

interface TunnelDeps extends Pick<SupervisorDeps, 'load' | 'probe'> {
  readonly delivery: Pick<Delivery, 'setPublicUrl'>
  readonly host: PeerHost
  save(settings: TunnelSettings): Promise<void>
}
export interface Tunnel extends Feature<typeof methods> {
  /** The public origin while the tunnel is turned on, also when it is reconnecting. */
  url(): string | undefined
}

const choiceOf = ({ on: _on, address: _address, ...choice }: TunnelSettings): TunnelChoice => choice

export function createTunnel({ config, clock, failed }: ContextWith<'clock' | 'config' | 'failed'>, deps: TunnelDeps): Tunnel {
  const { delivery } = deps
  let settings = config.tunnel
  let url: string | undefined
  let supervisor: Supervisor | undefined
  let serving = false
  const exclusive = createLock()

  const federates = (): boolean =>
    settings?.on === true && (settings.federate ?? (!traitsOf(settings).temporary && config.publicUrl === undefined))
  const faultOf = (choice: TunnelChoice): string | undefined =>
    config.torOnly && choice.provider !== 'tor' ? 'In Tor-only mode, only the tor provider may be used.' : tunnelFault(choice)

  function setUrl(next: string | undefined): void {
    url = next
    delivery.setPublicUrl(federates() ? url : undefined)
  }
  function onAddress(address: string): void {
    // Also retries the deliveries that failed while the tunnel was away.
    setUrl(address)
    const current = settings
    if (!current || current.address === address || traitsOf(current).temporary) return
    exclusive(async () => {
      if (settings !== current) return
      settings = { ...current, address }
      await deps.save(settings)
    }).catch(failed('storing the tunnel’s address'))
  }
  function connect(): void {
    if (serving && settings?.on && !faultOf(settings))
      supervisor = superviseTunnel(settings, { ...deps, clock, onAddress, onError: failed('running the tunnel') })
  }
  async function disconnect(): Promise<void> {
    await supervisor?.stop()
    supervisor = undefined
  }
  /** Stores first, so that a failed write changes nothing. */
  async function apply(next: TunnelSettings): Promise<void> {
    await deps.save(next)
    await disconnect()
    settings = next
    setUrl(next.address)
    connect()
  }

  function status(): TunnelStatus {
    const fault = settings?.on ? faultOf(settings) : undefined
    const progress = supervisor?.status() ?? {
      state: !settings?.on ? 'off' : serving ? 'connecting' : 'stopped',
      reachability: 'unknown',
      problem: fault ? { code: 'connection', text: fault } : null,
    }
    return {
      ...progress,
      url: url ?? null,
      traits: settings?.on ? traitsOf(settings) : null,
      federating: url !== undefined && federates(),
      choice: settings ? choiceOf(settings) : null,
    }
  }

  if (settings?.on && settings.address && !faultOf(settings)) setUrl(settings.address)

  return {
    url: () => url,
    handlers: {
      'tunnel.status': async () => status(),
      async 'tunnel.up'(choice) {
        const needsRelay = choice.provider === 'relay' && activeRelays(deps.host.settings()).length === 0
        const fault = faultOf(choice) ?? (needsRelay ? NEEDS_RELAY : undefined)
        if (fault) throw new VivimError('bad-request', fault)
        await exclusive(() => {
          const isSame = (['provider', 'target', 'url'] as const).every((key) => settings?.[key] === choice[key])
          return apply({ ...choice, on: true, address: isSame ? settings?.address : undefined })
        })
        return status()
      },
      async 'tunnel.down'() {
        await exclusive(async () => settings && (await apply({ ...choiceOf(settings), on: false })))
        return status()
      },
      async 'tunnel.check'() {
        await supervisor?.check()
        return status()
      },
    },
    start() {
      serving = true
      connect()
    },
    stop() {
      serving = false
      return exclusive(disconnect)
    },
  }
}
