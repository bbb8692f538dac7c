import { useMutation } from '@tanstack/react-query'
import { useHost } from '../app/host-context.tsx'
import { useReload } from './api.ts'

/** Toggles LAN access on desktop. This restarts the node and ends open pairings. */
export function useChangeNetwork() {
  const host = useHost()
  return useMutation({
    mutationFn: async (open: boolean) => (await host.call('network.set', { open })).done,
    onSuccess: useReload('pairings', 'status'),
  })
}
