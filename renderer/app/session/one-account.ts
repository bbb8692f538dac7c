/** A page serves one sign-in. Modules keep things such as recent searches in memory, and only a reload is sure to drop them all. */
import { type ErasingReason, isErasing, type Session } from './session.ts'

interface PageDeps {
  /** Deletes what the browser stores of the account. */
  erase(why: ErasingReason): Promise<unknown>
  /** False while another tab is still signing out, or if the page could not be loaded again. */
  canReload(): Promise<boolean>
  reload(): void
}

/**
 * Reloads once the user has signed out. Otherwise it reloads when the next sign-in succeeds, before anything is shown: a
 * revoked device first shows its lost changes, and a node that is off cannot serve the page.
 */
export function reloadBetweenSignIns(session: Session, { erase, canReload, reload }: PageDeps): void {
  let served: string | undefined
  session.subscribe(async () => {
    const state = session.currentState
    if (state.state === 'signed-in') {
      const current = session.device ?? session.id
      served ??= current
      if (served !== current) reload()
    }
    // Keep the cache if the sign-out reason may be temporary, such as a different node responding.
    if (state.state !== 'signed-out' || !isErasing(state.why)) return
    served = 'erased'
    await erase(state.why)
    if (state.why === 'left' && (await canReload()) && session.currentState === state) reload()
  })
}
