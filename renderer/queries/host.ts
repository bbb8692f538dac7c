import { useQuery } from '@tanstack/react-query'
import type { ShellInput } from '../../node-core/contract/desktop/shell.ts'
import type { ShellMethodName } from '../../node-core/contract/desktop/shell-names.ts'
import { useHost } from '../app/host-context.tsx'

/** Reads from a method of the desktop shell that takes no input. No change reloads it, so a write calls `refetch`. */
export function useHostRead<N extends ShellMethodName>(name: N, enabled = true) {
  const host = useHost()
  return useQuery({
    queryKey: [name],
    meta: { shows: [] },
    queryFn: () => host.call(name, undefined as ShellInput<N>),
    enabled,
    refetchOnMount: 'always',
  })
}
