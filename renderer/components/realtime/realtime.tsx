import { useQueryClient } from '@tanstack/react-query'
import { useEffect, useSyncExternalStore } from 'react'
import { calls } from '../../../node-core/contract/api/social/calls.ts'
import { PRESENCE_HEARTBEAT_MS, presence } from '../../../node-core/contract/api/social/presence.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { useClient } from '../../app/client-context.tsx'
import { useHost } from '../../app/host-context.tsx'
import { useLive } from '../../app/live-context.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { callListOf } from '../../calls/call-list.ts'
import { CallCard } from './call-card.tsx'
import css from './realtime.module.css'

type StreamEvent = Output<(typeof calls)['calls.stream']>

/** Shows calls and transfers, and keeps presence current. */
export default function Realtime() {
  const client = useClient()
  const queries = useQueryClient()
  const live = useLive()
  const mayShare = useCapability('share')
  const desktop = useHost().offers('computer.get')
  const list = callListOf(client)
  const entries = useSyncExternalStore(list.subscribe, list.entries)

  useEffect(() => {
    const abort = new AbortController()
    const { signal } = abort
    let lastEventId: string | undefined

    function apply(event: StreamEvent): void {
      if (event.event === 'signal') {
        lastEventId = event.id
        if ('RTCPeerConnection' in window) list.receive(event.data)
        return
      }
      const queryKey = ['presence', event.data.did]
      void queries.cancelQueries({ queryKey }).then(() => queries.setQueryData(queryKey, event.data))
    }
    function beat(): void {
      const kind = desktop ? 'desktop' : matchMedia('(pointer: coarse)').matches ? 'mobile' : 'web'
      // The next heartbeat tries again.
      // biome-ignore lint/plugin: a heartbeat must not queue behind an earlier one, as a write would.
      if (mayShare) client.call(presence['presence.set'], { device: kind }, signal).catch(() => {})
    }
    function opened(): void {
      void queries.invalidateQueries({ queryKey: ['presence'] })
      beat()
    }

    if (mayShare) void live.follow(calls['calls.stream'], () => (lastEventId ? { lastEventId } : {}), apply, signal, opened)
    else void live.follow(presence['presence.stream'], () => ({}), apply, signal, opened)
    const timer = setInterval(beat, PRESENCE_HEARTBEAT_MS)
    signal.addEventListener('abort', () => clearInterval(timer))
    window.addEventListener('pagehide', list.hangUp, { signal })
    return () => abort.abort()
  }, [client, queries, live, mayShare, desktop, list])
  // Signing out or locking the app must not leave the microphone on.
  useEffect(() => list.hangUp, [list])

  return (
    <div className={css.stack}>
      {entries.map((entry) => (
        <CallCard key={entry.state.id} entry={entry} dismiss={() => list.dismiss(entry.state.id)} />
      ))}
    </div>
  )
}
