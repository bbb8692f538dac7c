/** The warning for a list or an export that is made while a revoked device's changes wait. */
import { ignoreErrors } from '../../contract/errors.ts'
import type { NodeClient } from '../client/client.ts'
import type { Context } from './context.ts'

export async function warnOfWaitingChanges({ terminal, signal }: Context, node: NodeClient): Promise<void> {
  if ((await node.call('status.get', {}, signal).catch(ignoreErrors()))?.account.changesWaiting)
    terminal.say('This lacks the Private marks and other changes of a revoked device, which wait. See “vivim device changes”.')
}
