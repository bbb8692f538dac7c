/** Enables or disables LAN access over TLS with a local CA. Changes take effect at the node's next start. */

import { changeSettings } from '../config/change-settings.ts'
import type { Config, Environment, Settings } from '../config/config.ts'
import { VivimError } from '../contract/errors.ts'
import { isEveryAddress, isLoopbackAddress } from '../http/hosts.ts'

/** Throws `bad-request` if a custom certificate is configured. */
export function refuseCustomCertificate({ tlsCert }: Pick<Config, 'tlsCert'>): void {
  if (tlsCert !== undefined)
    throw new VivimError('bad-request', 'A certificate is set already (tlsCert): its addresses are what phones use.')
}

/** Throws `bad-request` if a variable would keep the node closed, because variables override the saved settings. */
export function refuseOverriddenSettings(environment: Environment, { host, localTls }: Pick<Config, 'host' | 'localTls'>): void {
  const closes = { VIVIM_HOST: isLoopbackAddress(host) || host === 'localhost', VIVIM_LOCAL_TLS: !localTls }
  for (const [name, isClosed] of Object.entries(closes))
    if (isClosed && environment[name])
      throw new VivimError(
        'bad-request',
        `${name}=${environment[name]} overrides this setting, so phones could not connect. Remove that variable from the node’s service or container, and try again. Nothing was changed.`,
      )
}

/**
 * Configures the node to listen on all interfaces. Local clients keep using loopback.
 * @param port the port to save; omit to keep the configured one
 */
export async function openToNetwork(
  config: Pick<Config, 'dataDirectory' | 'host' | 'tlsCert'>,
  port?: Settings['port'],
): Promise<void> {
  refuseCustomCertificate(config)
  const wide = isEveryAddress(config.host)
  await changeSettings(config.dataDirectory, {
    localTls: true,
    ...(!wide && { host: '0.0.0.0' }),
    ...(port !== undefined && { port }),
  })
}

/** Configures the node to listen on loopback only. */
export const closeToNetwork = (dataDirectory: string): Promise<void> =>
  changeSettings(dataDirectory, { localTls: undefined, host: undefined })
