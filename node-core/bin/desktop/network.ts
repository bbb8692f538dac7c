/** The desktop app's LAN access setting. */
import type { FromNode } from '../../contract/desktop/desktop.ts'
import { toProblem } from '../../contract/errors.ts'
import type { Context } from '../cli/context.ts'
import { closeToNetwork, openToNetwork } from '../lan-access.ts'

/**
 * Enables or disables LAN access from the next start.
 * @param port the current port, if chosen automatically. A fallback port is saved so that phones keep a stable address.
 */
export async function setNetwork(
  open: boolean,
  context: Pick<Context, 'config' | 'dataDirectory'>,
  port: number | undefined,
): Promise<FromNode> {
  try {
    if (open) {
      const config = context.config()
      await openToNetwork(config, port === config.port ? undefined : port)
    } else await closeToNetwork(context.dataDirectory)
    return { type: 'network', open }
  } catch (error) {
    const { code, title, detail } = toProblem(error)
    return { type: 'network', open, failed: { code, text: detail ?? title } }
  }
}
