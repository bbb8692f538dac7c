import { useEffect, useRef, useState } from 'react'
import { nodes, type OtherNode, type RevokedChanges } from '../../node-core/contract/api/nodes.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { useClient } from '../app/client-context.tsx'
import { useItems } from './api.ts'

export type { OtherNode }

/** Nodes that this one syncs with. */
export const useOtherNodes = () => useItems(nodes['nodes.list'], { watch: true })

/** A request to pair with another node. */
export interface NodeRequest {
  /** Its pairing link, or its address. */
  readonly url: string
  readonly code: string | undefined
  /** The certificate fingerprint that the user verified. */
  readonly authority?: string
  readonly changes?: RevokedChanges
}
/** State of the add-node flow. */
export type AddNodeState =
  | { readonly step: 'form'; readonly error?: unknown }
  | { readonly step: 'asking' }
  /** The certificate is untrusted, so the user must verify its fingerprint. */
  | { readonly step: 'compare'; readonly request: NodeRequest; readonly fingerprint: string }
  /** Awaiting confirmation on the other node. */
  | { readonly step: 'confirm'; readonly number: string }
  /** This node's device was revoked. The user must say whether its changes are theirs. */
  | { readonly step: 'revoked'; readonly request: NodeRequest; readonly changes: number }
  | { readonly step: 'done'; readonly node: OtherNode }

/** Runs the add-node flow. Unmounting aborts it. */
export function useAddNode() {
  const { listen } = useClient()
  const [adding, setAdding] = useState<AddNodeState>({ step: 'form' })
  const stop = useRef<AbortController>(undefined)
  useEffect(() => () => stop.current?.abort(), [])

  async function ask(request: NodeRequest): Promise<void> {
    stop.current?.abort()
    const controller = new AbortController()
    stop.current = controller
    const { signal } = controller
    setAdding({ step: 'asking' })
    try {
      for await (const { event, data } of listen(nodes['nodes.add'], request, signal)) {
        if (event === 'done') return setAdding({ step: 'done', node: data })
        if (event === 'confirm') {
          setAdding({ step: 'confirm', number: data.fingerprint })
          continue
        }
        setAdding(
          event === 'authority'
            ? { step: 'compare', request, fingerprint: data.fingerprint }
            : { step: 'revoked', request, changes: data.changes },
        )
        return
      }
      throw new VivimError('unavailable')
    } catch (error) {
      if (!signal.aborted) setAdding({ step: 'form', error })
    }
  }
  return { adding, ask: (request: NodeRequest) => void ask(request) }
}
