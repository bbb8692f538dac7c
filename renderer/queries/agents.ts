/** The agent programs on the node's computer. Their files change outside VIVIM, so they are read on every mount. */
import { useQuery } from '@tanstack/react-query'
import { agents } from '../../node-core/contract/api/library/agents.ts'
import { useClient } from '../app/client-context.tsx'

export function useAgentSetups() {
  const { call } = useClient()
  return useQuery({
    queryKey: ['agent-setups'],
    queryFn: ({ signal }) => call(agents['agents.list'], {}, signal),
    refetchOnMount: 'always',
    retry: false,
  })
}
