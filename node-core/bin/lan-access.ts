/**
 * Whether the devices in the person's own network reach the node, encrypted by an authority of its own. A running node takes it
 * at its next start.
 */
import type { Config, Settings } from '../config.ts'
import { VivimError } from '../contract/errors.ts'
import { isEveryAddress } from '../http/hosts.ts'
import { changeSettings } from './change-settings.ts'

/** Error: `bad-request` where phones come by another certificate already. */
export function refuseCustomCertificate({ tlsCert }: Pick<Config, 'tlsCert'>): void {
  if (tlsCert !== undefined)
    throw new VivimError('bad-request', 'A certificate is set already (tlsCert): its addresses are what phones use.')
}

/**
 * Has the node listen to every network that this machine is in; the machine itself goes on by its loopback address.
 * @param port where the node is to be found from now on; absent: as it is set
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

/** Has it listen to this machine alone. */
export const closeToNetwork = (dataDirectory: string): Promise<void> =>
  changeSettings(dataDirectory, { localTls: undefined, host: undefined })
