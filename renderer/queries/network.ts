import { useMutation } from '@tanstack/react-query'
import { connection } from '../../node-core/contract/api/connection.ts'
import { useClient } from '../app/client-context.tsx'
import { useHost } from '../app/host-context.tsx'
import { useReload } from './api.ts'

/** Turns LAN access on or off. Resolves to true if the node restarted, as it does on desktop, which ends open pairings. */
export function useChangeNetwork() {
  const host = useHost()
  const { call } = useClient()
  return useMutation({
    async mutationFn(open: boolean) {
      if (host.offers('network.set')) return (await host.call('network.set', { open })).done
      await call(connection['connection.set-lan-access'], { open })
      return false
    },
    onSuccess: useReload('pairings', 'status'),
  })
}
