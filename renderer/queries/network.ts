import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useHost } from '../app/host-context.tsx'

/** Toggles LAN access on desktop. This restarts the node and ends open pairings. */
export function useChangeNetwork() {
  const host = useHost()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: async (open: boolean) => (await host.call('network.set', { open })).done,
    onSuccess: () =>
      Promise.all([queries.invalidateQueries({ queryKey: ['pairings'] }), queries.invalidateQueries({ queryKey: ['status'] })]),
  })
}
