import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useHost } from '../app/host-context.tsx'

const key = ['capture-shortcut']

/** The global quick-capture shortcut. Desktop only. */
export function useCaptureShortcut() {
  const host = useHost()
  return useQuery({
    queryKey: key,
    queryFn: () => host.call('capture.shortcut', undefined),
    enabled: host.offers('capture.shortcut'),
  })
}

/** Sets the shortcut. Null disables it. */
export function useChooseShortcut() {
  const host = useHost()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (keys: string | null) => host.call('capture.choose', { keys }),
    onSuccess: (state) => queries.setQueryData(key, state),
  })
}
