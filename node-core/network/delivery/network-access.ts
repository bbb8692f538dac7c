/** Whether this node may use the network, and which hosts it may contact. */

import type { ContextWith } from '../../base/feature.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Domains } from './domains.ts'
import type { NetworkMode } from './types.ts'

interface NetworkAccessDeps {
  domains: Pick<Domains, 'allows'>
  publicUrl(): string | undefined
  /** Whether any account on this node has a profile. */
  hasProfile(): boolean
}
interface NetworkAccess {
  mode(): NetworkMode
  setMode(mode: NetworkMode): void
  /** True if the user has turned networking on, or the node serves profiles at a public URL. */
  enabled(): boolean
  /** The domain rules never block the node's own host. */
  allowsHost(host: string): boolean
  /** Errors: `network-off`, `profile-needed`, `domain-blocked`. */
  permit(url: URL): void
}

export function createNetworkAccess(
  { config }: ContextWith<'config'>,
  { domains, publicUrl, hasProfile }: NetworkAccessDeps,
): NetworkAccess {
  let mode: NetworkMode = config.network ?? 'off'
  const enabled = (): boolean =>
    mode !== 'off' || ((hasProfile() || config.databaseUrl !== undefined) && publicUrl() !== undefined)
  const allowsHost = (host: string): boolean => domains.allows(host) || host === URL.parse(publicUrl() ?? '')?.host

  return {
    enabled,
    allowsHost,
    mode: () => mode,
    setMode(given) {
      mode = given
    },
    permit({ host }) {
      if (!enabled()) throw new VivimError(publicUrl() ? 'profile-needed' : 'network-off')
      if (!allowsHost(host)) throw new VivimError('domain-blocked')
    },
  }
}
