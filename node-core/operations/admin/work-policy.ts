/** The background-work policy. Stays `normal` unless the host application changes it. */
import type { BackgroundWorkKind, WorkPolicy, WorkPolicyState } from '../../ports/work-policy.ts'

export interface WorkPolicyControl extends WorkPolicy {
  set(next: WorkPolicyState): void
  /** Requests an immediate sync. */
  requestPoll(): void
}

const workKinds: readonly BackgroundWorkKind[] = ['sync', 'files', 'maintenance']
const allowed = ({ level, sync }: WorkPolicyState, work: BackgroundWorkKind): boolean =>
  (work === 'sync' ? level !== 'paused' : level === 'normal') && (work === 'maintenance' || sync)

export function createWorkPolicy(): WorkPolicyControl {
  let now: WorkPolicyState = { level: 'normal', sync: true }
  const ends = new Map(workKinds.map((work) => [work, new AbortController()]))
  const waiting = new Set<() => void>()
  const lookers: (() => void)[] = []
  const endOf = (work: BackgroundWorkKind): AbortController => ends.get(work) ?? new AbortController()
  const look = (): void => {
    for (const looker of lookers) looker()
  }

  return {
    allows: (work) => allowed(now, work),
    async when(work, signal) {
      while (!allowed(now, work) && !signal.aborted)
        await new Promise<void>((resolve) => {
          const go = (): void => {
            waiting.delete(go)
            signal.removeEventListener('abort', go)
            resolve()
          }
          waiting.add(go)
          signal.addEventListener('abort', go)
        })
    },
    during: (work) => endOf(work).signal,
    onPollRequest: (listener) => void lookers.push(listener),
    set(next) {
      const before = now
      now = next
      let more = false
      for (const work of workKinds) {
        if (allowed(before, work) && !allowed(next, work)) endOf(work).abort()
        if (!allowed(before, work) && allowed(next, work)) {
          more = true
          ends.set(work, new AbortController())
        }
      }
      for (const go of [...waiting]) go()
      // Catch up on deferred work now.
      if (more) look()
    },
    requestPoll: look,
  }
}
