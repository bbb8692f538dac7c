import { useQueryClient } from '@tanstack/react-query'
import { useEffect, useSyncExternalStore } from 'react'
import { calls } from '../../../node-core/contract/api/calls.ts'
import { PRESENCE_HEARTBEAT_MS, presence } from '../../../node-core/contract/api/presence.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { useClient } from '../../app/client-context.tsx'
import { useHost } from '../../app/host-context.tsx'
import { useCapability, useSession } from '../../app/session-context.tsx'
import { createTabGroup } from '../../app/tabs.ts'
import { callListOf } from '../../calls/call-list.ts'
import { CallCard } from './call-card.tsx'
import css from './realtime.module.css'

const RECONNECT_MS = 2000

type StreamEvent = Output<(typeof calls)['calls.stream']>

/** Shows calls and transfers. One tab holds the stream and sends the presence heartbeat for all of them. */
export default function Realtime() {
  const client = useClient()
  const queries = useQueryClient()
  const { device, id } = useSession() ?? {}
  const session = device ?? id ?? ''
  const mayShare = useCapability('share')
  const desktop = useHost().offers('computer.get')
  const list = callListOf(client)
  const entries = useSyncExternalStore(list.subscribe, list.entries)

  useEffect(() => {
    const abort = new AbortController()
    const { signal } = abort
    const tabs = createTabGroup(window, `realtime ${session}`)
    let lastEventId: string | undefined

    function apply(event: StreamEvent | 'reconnected'): void {
      if (event === 'reconnected') return void queries.invalidateQueries({ queryKey: ['presence'] })
      if (event.event === 'signal') {
        lastEventId = event.id
        if ('RTCPeerConnection' in window) list.receive(event.data)
        return
      }
      const queryKey = ['presence', event.data.did]
      void queries.cancelQueries({ queryKey }).then(() => queries.setQueryData(queryKey, event.data))
    }
    function share(event: StreamEvent | 'reconnected'): void {
      if (signal.aborted) return
      apply(event)
      tabs.tell(event)
    }
    function beat(): void {
      const kind = desktop ? 'desktop' : matchMedia('(pointer: coarse)').matches ? 'mobile' : 'web'
      // The next heartbeat tries again.
      if (mayShare) client.call(presence['presence.set'], { device: kind }, signal).catch(() => {})
    }
    async function relay(): Promise<void> {
      const opened = (): void => {
        share('reconnected')
        beat()
      }
      const events = mayShare
        ? client.listen(calls['calls.stream'], lastEventId ? { lastEventId } : {}, signal, opened)
        : client.listen(presence['presence.stream'], {}, signal, opened)
      for await (const event of events) share(event)
    }

    tabs.hear((event) => apply(event as StreamEvent), signal)
    void tabs.lead(async () => {
      const timer = setInterval(beat, PRESENCE_HEARTBEAT_MS)
      signal.addEventListener('abort', () => clearInterval(timer))
      while (!signal.aborted) {
        // The status button already reports a lost connection.
        await Promise.allSettled([relay()])
        if (!signal.aborted) await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS))
      }
    }, signal)
    window.addEventListener('pagehide', list.hangUp, { signal })
    return () => abort.abort()
  }, [client, queries, session, mayShare, desktop, list])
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
