/** Collects the subjects of an account's changes for its live streams. They stay in this process, because they include ids. */
import type { Did } from '../../contract/ids.ts'
import { joinSubjects, type Subject } from '../../contract/subjects.ts'
import type { Clock } from '../../ports/clock.ts'
import { foreground } from '../../util/foreground.ts'

export interface Changes {
  /** Reports changed subjects. Records and caches do so themselves, so call it only for other state that a screen shows. */
  announce(account: Did, subjects: readonly Subject[]): void
  /** Calls `listener` with the subjects that have changed since its last call, until `signal` aborts. The result calls it at once. */
  follow(account: Did, listener: (subjects: readonly Subject[]) => void, signal: AbortSignal): () => void
  /** The time since the last change. Undefined if there was none since the account opened. */
  quietMs(account: Did): number | undefined
}

interface ChangesDeps {
  readonly clock: Pick<Clock, 'monotonic'>
  after(milliseconds: number, run: () => void): unknown
  onClose(listener: (account: { readonly did: Did }) => void): void
}

/** One event, such as a message's arrival, makes several writes. Those within this time share a notice. */
const GATHER_MS = 100
/** The least time between two notices. Reloading is wasted while hundreds of messages are still to come. */
const gapMs = (): number => (foreground.hasBacklog() ? 2000 : 250)

export function createChanges({ clock, after, onClose }: ChangesDeps): Changes {
  const followers = new Set<{ account: Did; add(subjects: readonly Subject[]): void }>()
  const changedAt = new Map<Did, number>()
  onClose(({ did }) => changedAt.delete(did))
  return {
    announce(account, subjects) {
      if (subjects.length === 0) return
      changedAt.set(account, clock.monotonic())
      for (const follower of followers) if (follower.account === account) follower.add(subjects)
    },
    follow(account, listener, signal) {
      let waiting: readonly Subject[] = []
      let toldAt = -Infinity
      function tell(): void {
        if (waiting.length === 0) return
        const subjects = waiting
        waiting = []
        toldAt = clock.monotonic()
        if (!signal.aborted) listener(subjects)
      }
      function add(subjects: readonly Subject[]): void {
        if (waiting.length === 0) after(Math.max(GATHER_MS, toldAt + gapMs() - clock.monotonic()), tell)
        waiting = joinSubjects(waiting, subjects)
      }
      if (signal.aborted) return tell
      const follower = { account, add }
      followers.add(follower)
      signal.addEventListener('abort', () => followers.delete(follower), { once: true })
      return tell
    },
    quietMs(account) {
      const at = changedAt.get(account)
      return at === undefined ? undefined : Math.floor(clock.monotonic() - at)
    },
  }
}
