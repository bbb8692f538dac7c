import { auth } from '../../node-core/contract/api/auth.ts'
import { ignoreErrors } from '../../node-core/contract/errors.ts'
import type { Output } from '../../node-core/contract/method.ts'
import type { Call } from '../client.ts'
import { useRead } from './api.ts'

type SessionList = Output<(typeof auth)['sessions.list']>
export type SessionEntry = SessionList['items'][number]

export const useSessions = () => useRead(auth['sessions.list'], {}, { watch: true })

/** Ends sessions, ignoring those that have already ended. */
export async function endSessions(call: Call, sessions: readonly SessionEntry[]): Promise<void> {
  for (const { id } of sessions) await call(auth['sessions.end'], { session: id }).catch(ignoreErrors('not-found'))
}
