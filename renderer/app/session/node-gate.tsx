import { lazy, type ReactNode, Suspense, useEffect, useState } from 'react'
import type { NodeProcessState } from '../../../node-core/contract/desktop/computer.ts'
import { Starting } from '../../screens/gate/starting.tsx'
import type { Host } from '../host.ts'

const NodeCrashed = lazy(() => import('../../screens/gate/node-crashed.tsx'))

/** Shows a recovery screen once the app stops restarting a repeatedly crashing node. */
export function NodeGate({ host, children }: { host: Host; children: ReactNode }) {
  const currentState = useNodeState(host)
  if (currentState?.state !== 'given-up') return children
  return (
    <Suspense fallback={<Starting />}>
      <NodeCrashed host={host} ends={currentState.ends} />
    </Suspense>
  )
}

/** Undefined until the host responds, and always in a browser. */
function useNodeState(host: Host): NodeProcessState | undefined {
  const [currentState, setCurrentState] = useState<NodeProcessState>()
  useEffect(() => {
    if (!host.offers('node.standing')) return
    let reported = false
    const off = host.on((event) => {
      if (event.type !== 'node') return
      reported = true
      setCurrentState(event.currentState)
    })
    // Ignore failure: other requests show their own errors.
    // biome-ignore lint/plugin: a read that the shell's events keep current.
    host.call('node.standing', undefined).then(
      (first) => reported || setCurrentState(first),
      () => undefined,
    )
    return off
  }, [host])
  return currentState
}
