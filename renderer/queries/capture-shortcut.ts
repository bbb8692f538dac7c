import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useHost } from '../app/host-context.tsx'
import { useHostRead } from './host.ts'

/** The global quick-capture shortcut. Desktop only. */
export const useCaptureShortcut = () => useHostRead('capture.shortcut', useHost().offers('capture.shortcut'))

/** Sets the shortcut. Null disables it. */
export function useChooseShortcut() {
  const host = useHost()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (keys: string | null) => host.call('capture.choose', { keys }),
    onSuccess: (state) => queries.setQueryData(['capture.shortcut'], state),
  })
}
