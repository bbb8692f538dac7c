import { lazy, type ReactNode, Suspense, useEffect, useState } from 'react'
import type { NodeProcessState } from '../../node-core/contract/computer.ts'
import { Starting } from '../screens/gate/starting.tsx'
import type { Host } from './host.ts'

const NodeCrashed = lazy(() => import('../screens/gate/node-crashed.tsx'))

/** Shows a recovery screen once the app stops restarting a repeatedly crashing node. */
export function NodeGate({ host, children }: { host: Host; children: ReactNode }) {
  const standing = useNodeState(host)
  if (standing?.state !== 'given-up') return children
  return (
    <Suspense fallback={<Starting />}>
      <NodeCrashed host={host} ends={standing.ends} />
    </Suspense>
  )
}

/** Undefined until the host responds, and always in a browser. */
function useNodeState(host: Host): NodeProcessState | undefined {
  const [standing, setStanding] = useState<NodeProcessState>()
  useEffect(() => {
    if (!host.offers('node.standing')) return
    let told = false
    const off = host.on((event) => {
      if (event.type !== 'node') return
      told = true
      setStanding(event.standing)
    })
    // Ignore failure: other requests show their own errors.
    host.call('node.standing', undefined).then(
      (first) => told || setStanding(first),
      () => undefined,
    )
    return off
  }, [host])
  return standing
}
