/** Handlers for `contract/api/tunnel.ts`. Stores the user's choice, and gives the tunnel's address to delivery. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import { ownSession, requireOwnComputer } from '../../base/own-computer.ts'
import type { tunnel as methods, TunnelStatus } from '../../contract/api/tunnel.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Call, Output } from '../../contract/method.ts'
import {
  type AddressLevel,
  levelOf,
  type TunnelChoice,
  type TunnelSettings,
  traitsOf,
  tunnelFault,
} from '../../contract/tunnel.ts'
import { type TunnelAttempt, TunnelError } from '../../ports/tunnel.ts'
import { createLock } from '../../util/lock.ts'
import type { TransportHost } from '../delivery/index.ts'
import { activeRelays, type PeerHost } from '../p2p/index.ts'
import { withAddress } from './link-history.ts'
import { NEEDS_RELAY } from './relay-provider.ts'
import { problemOf, type Supervisor, type SupervisorDeps, superviseTunnel } from './supervisor.ts'

interface TunnelDeps extends Pick<SupervisorDeps, 'load' | 'probe'> {
  readonly delivery: Pick<TransportHost, 'setPublicUrl'>
  readonly host: PeerHost
  save(settings: TunnelSettings): Promise<void>
  programs(): Promise<Output<(typeof methods)['tunnel.programs']>>
  /** Resolves once Tailscale is on and signed in, or after `signal` aborts. */
  signIn(attempt: Pick<TunnelAttempt, 'signal' | 'warn'>): Promise<void>
}
export interface Tunnel extends Feature<typeof methods> {
  /** The public origin while the tunnel is turned on, also when it is reconnecting. */
  url(): string | undefined
  status(): TunnelStatus
  /** Requests any address, to see whether it leads to this node. */
  readonly probe: TunnelDeps['probe']
  /** `silent`: the address or the provider's server does not answer. `failed`: any other problem. */
  health(): 'off' | 'unknown' | 'answers' | 'silent' | 'failed'
  /** Requests the address again. Never rejects. */
  check(): Promise<void>
  /** Whether links use the tunnel while it is not working, and when the address before this one ended. */
  links(): { isDown: boolean; lostAt: number | undefined }
}

const SIGN_IN_MS = 15 * MINUTE

const choiceOf = ({ on: _on, address: _address, links: _links, ...choice }: TunnelSettings): TunnelChoice => choice

export function createTunnel(
  { config, clock, failed, accounts, problems }: ContextWith<'accounts' | 'clock' | 'config' | 'failed' | 'problems'>,
  deps: TunnelDeps,
): Tunnel {
  const { delivery } = deps
  let settings = config.tunnel
  let url: string | undefined
  let supervisor: Supervisor | undefined
  let serving = false
  let signingIn: { stop: AbortController; problem?: TunnelError } | undefined
  let history = settings?.links
  const exclusive = createLock()

  const levelFor = (choice: TunnelChoice): AddressLevel => levelOf(choice, config.publicUrl !== undefined)
  const level = (): AddressLevel | undefined => (settings?.on ? levelFor(settings) : undefined)
  const linkUrl = (): string | undefined => (level() === 'links' || level() === 'profile' ? url : undefined)
  const faultOf = (choice: TunnelChoice): string | undefined =>
    config.torOnly && choice.provider !== 'tor' ? 'In Tor-only mode, only the tor provider may be used.' : tunnelFault(choice)

  const save = (next: TunnelSettings): Promise<void> => deps.save({ ...next, links: history })

  function setUrl(next: string | undefined): void {
    url = next
    delivery.setPublicUrl(linkUrl(), { withProfile: level() === 'profile' })
    if (serving) trackLinks()
  }
  function trackLinks(): void {
    const next = withAddress(history, linkUrl(), clock.now())
    if (next === history) return
    history = next
    exclusive(async () => settings && (await save(settings))).catch(failed('storing the address of links'))
  }
  function onAddress(address: string): void {
    // Also retries the deliveries that failed while the tunnel was away.
    setUrl(address)
    const current = settings
    if (!current || current.address === address || traitsOf(current).temporary) return
    exclusive(async () => {
      if (settings !== current) return
      settings = { ...current, address }
      await save(settings)
    }).catch(failed('storing the tunnel’s address'))
  }
  function connect(): void {
    if (serving && settings?.on && !faultOf(settings))
      supervisor = superviseTunnel(settings, { ...deps, clock, onAddress, onError: failed('running the tunnel') })
  }
  async function disconnect(): Promise<void> {
    signingIn?.stop.abort()
    signingIn = undefined
    await supervisor?.stop()
    supervisor = undefined
  }
  /** Stores first, so that a failed write changes nothing. */
  async function apply(next: TunnelSettings): Promise<void> {
    await save(next)
    await disconnect()
    settings = next
    setUrl(next.address)
    connect()
  }

  function signIn(): void {
    signingIn?.stop.abort()
    const own: NonNullable<typeof signingIn> = { stop: new AbortController() }
    signingIn = own
    const warn = (problem: TunnelError): void => {
      own.problem = problem
    }
    deps.signIn({ signal: AbortSignal.any([own.stop.signal, AbortSignal.timeout(SIGN_IN_MS)]), warn }).then(
      // The supervisor's next attempt connects.
      () => delete own.problem,
      (error: unknown) => (error instanceof TunnelError ? warn(error) : failed('signing in to Tailscale')(error)),
    )
  }

  /** Whoever opens a sign-in link adds this computer to their own Tailscale network, so only the owner gets it. */
  function statusFor(call: Call<(typeof methods)['tunnel.status']>): TunnelStatus {
    const current = status()
    const isSignedOut = current.problem?.step === 'sign-in' || current.problem?.step === 'turn-on'
    const isOwner = call.caller === 'local' || (ownSession(call, config) && call.capabilities.includes('admin'))
    if (isOwner) return isSignedOut && signingIn?.problem ? { ...current, problem: problemOf(signingIn.problem) } : current
    if (!current.problem?.link) return current
    const { link: _link, ...problem } = current.problem
    return { ...current, problem: { ...problem, text: 'Tailscale needs a step on the computer that runs VIVIM.' } }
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
      level: level(),
      federating: url !== undefined && level() === 'profile',
      choice: settings ? choiceOf(settings) : null,
    }
  }

  if (settings?.on && settings.address && !faultOf(settings)) setUrl(settings.address)
  // Releases before 0.7.0 stored no level, and published the profile without saying so.
  problems.derive(async (account) =>
    url && level() === 'profile' && !settings?.level && account === accounts()[0]?.did
      ? [{ kind: 'profile-public', subject: url }]
      : [],
  )

  return {
    url: () => url,
    status,
    probe: deps.probe,
    health() {
      const { state, reachability, problem } = status()
      if (state === 'off') return 'off'
      if (state === 'up' ? reachability === 'unknown' : !problem) return 'unknown'
      if (reachability === 'reachable') return 'answers'
      const isSilent = reachability === 'unreachable' || (problem?.code === 'connection' && !problem.step)
      // A tunnel through the relay fails with it, which says nothing about the internet.
      return isSilent && settings?.provider !== 'relay' ? 'silent' : 'failed'
    },
    check: async () => await supervisor?.check(),
    links() {
      const { state, reachability } = status()
      const works = state === 'up' && (reachability === 'reachable' || reachability === 'unknown')
      return { isDown: linkUrl() !== undefined && !works, lostAt: history?.lostAt }
    },
    handlers: {
      'tunnel.status': async (_, call) => statusFor(call),
      async 'tunnel.up'(choice, call) {
        const needsRelay = choice.provider === 'relay' && activeRelays(deps.host.settings()).length === 0
        const fault = faultOf(choice) ?? (needsRelay ? NEEDS_RELAY : undefined)
        if (fault) throw new VivimError('bad-request', fault)
        await exclusive(async () => {
          const isSame = (['provider', 'target', 'url'] as const).every((key) => settings?.[key] === choice[key])
          const next = { ...choice, level: levelFor(choice), on: true, address: isSame ? settings?.address : undefined }
          const keepsAddress =
            isSame &&
            traitsOf(choice).temporary &&
            status().state === 'up' &&
            (next.level !== settings?.level || choice.federate !== settings.federate)
          if (!keepsAddress) return await apply(next)
          // A restart would replace the temporary address that phones are paired with.
          await save(next)
          settings = next
          setUrl(url)
        })
        return statusFor(call)
      },
      async 'tunnel.down'(_, call) {
        await exclusive(async () => settings && (await apply({ ...choiceOf(settings), on: false })))
        return statusFor(call)
      },
      async 'tunnel.programs'(_, call) {
        requireOwnComputer(call, config)
        return await deps.programs()
      },
      async 'tunnel.sign-in'(_, call) {
        requireOwnComputer(call, config)
        if (!supervisor || settings?.provider !== 'tailscale')
          throw new VivimError('conflict', 'No Tailscale tunnel is turned on.')
        signIn()
        return statusFor(call)
      },
      async 'tunnel.check'(_, call) {
        await supervisor?.check()
        return statusFor(call)
      },
    },
    start() {
      serving = true
      trackLinks()
      connect()
    },
    stop() {
      serving = false
      return exclusive(disconnect)
    },
  }
}
