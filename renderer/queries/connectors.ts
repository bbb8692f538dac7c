import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useEffect } from 'react'
import { connectors } from '../../node-core/contract/api/connectors.ts'
import { useClient } from '../app/client-context.tsx'
import { keyOf, readOptions, useRead } from './api.ts'
import { useTunnel } from './web-address.ts'

export const useConnectors = () => useRead(connectors['connectors.status'], {}, { watch: true })

/** The check makes a request to the node's own address, so it is repeated only when the tunnel changes. */
export function useConnectorAddress() {
  const queries = useQueryClient()
  const tunnel = useTunnel()
  const stage = tunnel && `${tunnel.state} ${tunnel.url} ${tunnel.reachability}`
  useEffect(() => {
    if (stage) void queries.invalidateQueries({ queryKey: keyOf(connectors['connectors.address']) })
  }, [stage, queries])
  return useQuery({ ...readOptions(useClient(), connectors['connectors.address'], {}), refetchOnMount: 'always' })
}
