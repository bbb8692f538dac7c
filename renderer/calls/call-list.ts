/** The calls and transfers of this tab. There is one call at a time, and any number of transfers. */
import type { CallKind, Signal } from '../../node-core/contract/api/social/calls.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import type { Client } from '../client.ts'
import { type CallState, PeerCall } from './peer-call.ts'

/** An outcome that needs no action is shown for this long. */
const OUTCOME_MS = 8000

export interface CallEntry {
  readonly call: PeerCall
  readonly state: CallState
}
type CallList = ReturnType<typeof createCallList>

function createCallList(client: Client) {
  const open = new Map<string, PeerCall>()
  const listeners = new Set<() => void>()
  let entries: readonly CallEntry[] = []

  function changed(): void {
    entries = [...open.values()].map((call) => ({ call, state: call.state }))
    for (const listener of listeners) listener()
  }
  const inCall = (): boolean => entries.some(({ state }) => state.kind !== 'file' && state.phase !== 'ended')
  function dismiss(id: string): void {
    if (open.delete(id)) changed()
  }
  function add(start: Pick<CallState, 'id' | 'peer' | 'kind' | 'outgoing'>): PeerCall {
    const onChange = (): void => {
      const { phase, outcome, outgoing, received } = call.state
      const needsAttention = received || outcome === 'failed' || outcome === 'no-device' || outcome === 'no-relay'
      if (outcome === 'elsewhere' || (outcome === 'declined' && !outgoing)) open.delete(start.id)
      else if (phase === 'ended' && !needsAttention) setTimeout(() => dismiss(start.id), OUTCOME_MS)
      changed()
    }
    // biome-ignore lint/plugin: a call's signalling outlives the component that started it.
    const call = new PeerCall(client.call, onChange, start)
    for (const { state } of entries) if (state.phase === 'ended' && !state.received) open.delete(state.id)
    open.set(start.id, call)
    changed()
    return call
  }

  return {
    dismiss,
    inCall,
    entries: () => entries,
    subscribe(listener: () => void): () => void {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
    dial: (id: string, peer: Did, kind: CallKind, file?: File): void => add({ id, peer, kind, outgoing: true }).dial(file),
    receive(signal: Signal): void {
      const { id, peer, kind, offer } = signal
      const known = open.get(id)
      known?.receive(signal)
      if (known || !offer) return
      const busy = kind !== 'file' && inCall()
      const call = add({ id, peer, kind, outgoing: false })
      if (busy) call.end('busy', 'missed')
      else call.receive(signal)
    },
    /** A call that is only ringing here is left to the user's other tabs and devices. */
    hangUp(): void {
      for (const { call, state } of entries) if (state.outgoing || state.phase !== 'ringing') call.end('ended')
    },
  }
}

const lists = new WeakMap<Client, CallList>()
export function callListOf(client: Client): CallList {
  const list = lists.get(client) ?? createCallList(client)
  lists.set(client, list)
  return list
}
