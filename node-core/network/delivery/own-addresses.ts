/** The addresses at which others can reach this node: its public URL, and those that the transports add. */

import type { ContextWith } from '../../base/feature.ts'
import { isLoopbackHost } from '../../ports/web.ts'
import type { Addresses, Delivery, Extension } from './types.ts'
import { cardLimits } from './wire/card.ts'

type Provider = NonNullable<Extension['addresses']>
interface OwnAddresses extends Pick<Delivery, 'profileUrl' | 'publicUrl'> {
  /** As many as a contact card can hold. */
  all(): Promise<Addresses>
  add(provider: Provider): void
  /** A tunnel's URL replaces the configured one. The profile moves to it only if `withProfile` is true. */
  setTunnel(url: string | undefined, withProfile: boolean): void
}

export function createOwnAddresses({ config }: ContextWith<'config'>, localUrl: () => string | null): OwnAddresses {
  let tunnel: { origin: string; withProfile: boolean } | undefined
  const publicUrl = (): string | undefined => tunnel?.origin ?? configuredUrl()
  const providers: Provider[] = [() => ({ urls: [publicUrl() ?? []].flat() })]

  function configuredUrl(): string | undefined {
    const local = config.allowLoopbackPeers ? URL.parse(localUrl() ?? '') : null
    return config.publicUrl ?? (local && isLoopbackHost(local.hostname) ? local.origin : undefined)
  }

  return {
    publicUrl,
    profileUrl: () => (tunnel?.withProfile ? tunnel.origin : configuredUrl()),
    async all() {
      const given = await Promise.all(providers.map((provider) => provider()))
      const all = (kind: keyof Addresses): string[] =>
        [...new Set(given.flatMap((one) => one[kind] ?? []))]
          .filter(({ length }) => length <= cardLimits.addressLength)
          .slice(0, cardLimits[kind])
      return { urls: all('urls'), peers: all('peers'), relays: all('relays') }
    },
    add: (provider) => void providers.push(provider),
    setTunnel(url, withProfile) {
      tunnel = url === undefined ? undefined : { origin: new URL(url).origin, withProfile }
    },
  }
}
