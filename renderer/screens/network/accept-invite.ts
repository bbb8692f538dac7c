import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { Client } from '../../client.ts'
import { connectOverInternet } from './connect.tsx'

/** Whether the user can still ask the inviter, after an invite was refused with `error`. */
export const canAskAnyway = (error: unknown): boolean => isVivimError(error, 'invite-used', 'invite-expired')

/** The node checks the invite first, so a damaged one never turns the network on. */
export async function acceptInvite<T>(call: Client['call'], accept: () => Promise<T>, mayConnect: boolean): Promise<T> {
  try {
    return await accept()
  } catch (error) {
    if (!mayConnect || !isVivimError(error, 'network-off')) throw error
    await connectOverInternet(call)
    return await accept()
  }
}
