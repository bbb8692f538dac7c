/** The desktop app's switch for the person's own network. */
import type { FromNode } from '../../contract/desktop.ts'
import { toProblem } from '../../contract/errors.ts'
import type { Context } from '../cli/context.ts'
import { closeToNetwork, openToNetwork } from '../lan-access.ts'

/**
 * Sets it for the next start.
 * @param port where the node listens now, as long as the app chose that itself. Phones come by the same address tomorrow: where
 *   the usual port was taken, this one becomes the usual one.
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
