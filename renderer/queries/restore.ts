import { useEffect, useRef, useState } from 'react'
import { firstRun } from '../../node-core/contract/api/first-run.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { Input } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import { usePreference } from '../app/preferences-context.tsx'
import { awaitRestart } from './join.ts'

export type RestoreRequest = Input<(typeof firstRun)['first-run.restore']>
export type RestoreState =
  | { is: 'form'; failed?: { request: RestoreRequest; error: unknown } }
  | { is: 'restoring'; done: number; total: number }
  | { is: 'restarting' }

/** Marks the form's address once the restore is done. */
export const RESTORED_QUERY = '?done'

/** Restores an account from a browser, and then loads the app again in that account. Unmounting cancels the restore. */
export function useRestore(): { state: RestoreState; start(request: RestoreRequest): Promise<void>; cancel(): void } {
  const { listen, call } = useClient()
  const [, prefer] = usePreference()
  const [state, setState] = useState<RestoreState>({ is: 'form' })
  const running = useRef<AbortController>(undefined)
  useEffect(() => () => running.current?.abort(), [])

  async function start(request: RestoreRequest): Promise<void> {
    if (running.current) return
    running.current = new AbortController()
    const { signal } = running.current
    setState({ is: 'restoring', done: 0, total: 0 })
    try {
      for await (const { event, data } of listen(firstRun['first-run.restore'], request, signal)) {
        setState(event === 'done' ? { is: 'restarting' } : { is: 'restoring', ...data })
        if (event !== 'done') continue
        prefer({ welcomed: true })
        // The restart ends this session, so a reload meanwhile must find the new sign-in link in the address.
        history.replaceState(history.state, '', data.link.replace('/#', `/restore${RESTORED_QUERY}#`))
        // This continues after unmounting, because the restart ends this session.
        await awaitRestart(call, data.did, data.previousInstance)
        return location.replace(data.link.replace('/#', '/restore/finish#'))
      }
      throw new VivimError('unavailable')
    } catch (error) {
      running.current = undefined
      setState(signal.aborted ? { is: 'form' } : { is: 'form', failed: { request, error } })
    }
  }
  return { state, start, cancel: () => running.current?.abort() }
}
