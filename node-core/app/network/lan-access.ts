/** The address that the node listens on and its certificate. Both change when the owner allows or stops LAN access. */
import type { Listeners } from '../../base/feature.ts'
import { changeSettings } from '../../config/change-settings.ts'
import type { Config } from '../../config/config.ts'
import { VivimError } from '../../contract/errors.ts'
import { isEveryAddress, isLoopbackAddress } from '../../http/hosts.ts'
import { createLock } from '../../util/lock.ts'
import { type LocalTlsDeps, type NodeTls, openTls, tlsFromLocalCa } from './tls.ts'

export interface LanAccess {
  host(): string
  tls(): NodeTls | undefined
  /** Applies and stores the choice. After a failure, the node listens as before. Errors: `conflict`, `cannot-listen`. */
  set(open: boolean, rebind: NonNullable<Listeners['rebind']>): Promise<void>
}

export async function openLanAccess(
  config: Pick<Config, 'dataDirectory' | 'host' | 'localTls' | 'tlsCert' | 'tlsKey'>,
  parts: LocalTlsDeps,
): Promise<LanAccess> {
  let { host } = config
  let tls = await openTls(config, parts)
  const exclusive = createLock()
  const isOpen = (): boolean => isEveryAddress(host) && tls?.root !== undefined

  async function set(open: boolean, rebind: NonNullable<Listeners['rebind']>): Promise<void> {
    if (config.tlsCert !== undefined || !(isOpen() || isLoopbackAddress(host) || host === 'localhost'))
      throw new VivimError('conflict', 'The node’s address or certificate was set by hand. Change it with “vivim config”.')
    if (open === isOpen()) return
    const next = open ? { host: '0.0.0.0', tls: await tlsFromLocalCa(parts) } : { host: '127.0.0.1', tls: undefined }
    try {
      await rebind(next.host, next.tls)
      await changeSettings(config.dataDirectory, { localTls: open || undefined, host: open ? next.host : undefined })
    } catch (error) {
      next.tls?.close()
      await rebind(host, tls)
      throw error
    }
    tls?.close()
    host = next.host
    tls = next.tls
  }
  return { host: () => host, tls: () => tls, set: (...change) => exclusive(() => set(...change)) }
}
