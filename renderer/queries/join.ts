import { useEffect, useRef, useState } from 'react'
import { auth } from '../../node-core/contract/api/auth.ts'
import { joining } from '../../node-core/contract/api/nodes.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import { usePreference } from '../app/preferences-context.tsx'
import { useSession } from '../app/session/session-context.tsx'
import { onlyKnown } from '../app/shell/known-devices.ts'
import type { Client } from '../client.ts'

type JoinEvent = Output<(typeof joining)['nodes.join']>
export type JoinState = JoinEvent | { event: 'asking' } | { event: 'form'; failure?: { link: string; error: unknown } }

const RESTART = { pollMs: 400, mostMs: 120_000 }

/** Resolves once the node has opened the account that replaces its earlier one, or after two minutes. */
export async function awaitRestart(call: Client['call'], did: Did, previousInstance: Did): Promise<void> {
  for (let waited = 0; waited < RESTART.mostMs; waited += RESTART.pollMs) {
    await new Promise((resolve) => setTimeout(resolve, RESTART.pollMs))
    const answer = await call(auth['auth.challenge'], { did }).catch(() => undefined)
    if (answer && answer.audience !== previousInstance) return
  }
}

/** Copies the user's account from another computer, and then loads the app again in that account. Unmounting cancels the copy. */
export function useJoin(): { state: JoinState; start(link: string, merge?: boolean): void; cancel(): void } {
  const { listen, call } = useClient()
  const isBrowser = useSession() !== undefined
  const [, prefer] = usePreference()
  const [state, setState] = useState<JoinState>({ event: 'form' })
  const running = useRef<AbortController>(undefined)
  useEffect(() => () => running.current?.abort(), [])

  /** Continues after unmounting, because the restart ends this session. */
  async function open({ did, devices, previousInstance, link }: Extract<JoinEvent, { event: 'done' }>['data']): Promise<void> {
    prefer({ welcomed: true, devicesKnown: onlyKnown(devices) })
    await awaitRestart(call, did, previousInstance)
    // The query makes this a page load even if the user has gone to the library meanwhile.
    location.replace(isBrowser ? link.replace('#', '?paired#') : '/')
  }

  async function start(link: string, merge = false): Promise<void> {
    running.current = new AbortController()
    const { signal } = running.current
    setState({ event: 'asking' })
    try {
      for await (const next of listen(joining['nodes.join'], { link, discardProfile: true, merge }, signal)) {
        setState(next)
        if (next.event === 'done') return void open(next.data)
      }
      throw new VivimError('unavailable')
    } catch (error) {
      if (!signal.aborted) setState({ event: 'form', failure: { link, error } })
    }
  }

  return {
    state,
    start: (link, merge) => void start(link, merge),
    cancel() {
      running.current?.abort()
      setState({ event: 'form' })
    },
  }
}
