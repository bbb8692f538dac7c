import { connection } from '../../node-core/contract/api/connection.ts'
import { useHost } from '../app/host-context.tsx'
import type { Work } from './write.ts'

/** Turns LAN access on or off. Resolves to true if the node restarted, as it does on desktop, which ends open pairings. */
export function useSetLanAccess(): Work<boolean, boolean> {
  const host = useHost()
  return async (call, open) => {
    if (host.offers('network.set')) return (await host.call('network.set', { open })).done
    await call(connection['connection.set-lan-access'], { open })
    return false
  }
}
