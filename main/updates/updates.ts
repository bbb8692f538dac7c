/** The update state machine: checks daily if enabled, downloads in the background and installs on quit. */
import type { UpdateFailure, UpdatesState } from '../../node-core/contract/desktop/updates.ts'
import { compareVersions } from '../../node-core/contract/versions.ts'
import { type Offer, UpdateRefused } from '../../node-core/util/releases/release.ts'
import type { LaunchRequest } from '../lifetime/launch-queue.ts'
import type { ScheduleTimeout } from '../node/node-process.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import type { UpdateSettingsStore } from './settings.ts'

/** Downloads and installs updates. */
export interface Engine {
  /** Returns the channel's available update, if any. Throws `UpdateRefused`. */
  find(channel: UpdatesState['channel']): Promise<Offer | undefined>
  /** Downloads and verifies the update, reporting progress from 0 to 1 to `onProgress`. Throws `UpdateRefused`. */
  load(offer: Offer, onProgress: (share: number) => void, signal: AbortSignal): Promise<void>
  /** Installs the last download as the app exits, and relaunches if `start` is set. */
  install(options: { start: boolean }): void
  /** True if a downloaded update can no longer be cancelled. */
  readonly final: boolean
  /** Quits, installs and relaunches. Present only if the platform's updater does all three. */
  readonly restart?: (() => void) | undefined
}

export interface UpdateDeps {
  readonly by: UpdatesState['by']
  readonly version: string
  /** Absent where the app does not update itself. */
  readonly engine: Engine | undefined
  /** Instead of `engine`: the site, and how to ask it for a newer version. */
  readonly announcements?: { readonly site: string; find(): Promise<string | undefined> } | undefined
  readonly choices: UpdateSettingsStore
  readonly later: ScheduleTimeout
  /** Milliseconds since 1970. */
  now(): number
  /** Whether a restart restores the current state without user input. */
  unattended(): boolean
  /** Whether the user is away, with no open window or running import. */
  idle(): Promise<boolean>
  /** The commands that run from this app's executable: see `commands.ts`. */
  readonly commands: { count(): number; end(): void }
  quit(): void
  /** Called before an update restart, with the launch requests to pass on. */
  restarting(handed: readonly LaunchRequest[]): void
  tell(state: UpdatesState): void
}

export interface Updates {
  readonly handlers: Pick<ShellHandlers, 'updates.state' | 'updates.look' | 'updates.choose' | 'updates.restart'>
  /** Checks for updates now. */
  look(): void
  state(): UpdatesState
  /** Cancels a pending restart after the user declined to quit. */
  stayed(): void
  /**
   * Defers launches received during shutdown until the update is installed, since the installer would kill an earlier
   * instance. Returns false if the caller must relaunch instead.
   */
  startLate(handed: readonly LaunchRequest[]): boolean
  /** Exits once the windows and store are closed, through the platform's updater if it handles the relaunch. */
  end(): void
  /** Installs a downloaded update. Called on exit. */
  ending(): void
}

const day = 24 * 60 * 60_000
/** How often to test whether the daily check is due. */
const dueCheckIntervalMs = 60 * 60_000
/** Delay before the first check, to let the app start. */
const firstCheckDelayMs = 60_000
/** How often to test whether an idle restart is possible. */
const idleCheckIntervalMs = 10 * 60_000
/** Quit anyway if the platform's updater has not exited the app within this time. */
const updaterTimeoutMs = 30_000

export function createUpdates(parts: UpdateDeps): Updates {
  const { by, version, engine, announcements, choices, later, now, unattended, idle, commands, quit, restarting, tell } = parts
  // The installer runs after exit, so a failure shows only as an unchanged version at the next start.
  const tried = choices.kept().installed?.version
  const refused = engine && tried !== undefined && compareVersions(tried, version) > 0 ? tried : undefined
  if (refused) choices.keep({ installed: undefined })
  let phase: UpdatesState['phase'] = refused ? { is: 'failed', why: 'refused' } : { is: 'idle' }
  /** Launch requests for a pending restart. Undefined if none is pending. */
  let start: readonly LaunchRequest[] | undefined
  /** Aborted when the settings change, to discard the check in progress. */
  let current = new AbortController()
  const state = (): UpdatesState => {
    const { installed, ...chosen } = choices.kept()
    return { by, version, ...chosen, ...(installed?.version === version && { notes: installed.notes }), phase }
  }
  const become = (next: UpdatesState['phase']) => {
    phase = next
    tell(state())
  }

  async function look(): Promise<void> {
    if (!(engine || announcements) || ['looking', 'loading', 'ready'].includes(phase.is)) return
    current = new AbortController()
    const { signal } = current
    become({ is: 'looking' })
    choices.keep({ looked: now() })
    try {
      const offer = await engine?.find(choices.kept().channel)
      const announced = await announcements?.find()
      if (signal.aborted) return
      if (announcements && announced) return become({ is: 'announced', version: announced, site: announcements.site })
      if (!engine || !offer) return become({ is: 'idle' })
      const loading = (share: number) => {
        if (!signal.aborted) become({ is: 'loading', version: offer.version, share })
      }
      loading(0)
      await engine.load(offer, loading, signal)
      if (signal.aborted && !engine.final) return
      become({ is: 'ready', version: offer.version, notes: offer.notes })
      if (offer.version !== refused) restartUnnoticed(signal)
    } catch (error) {
      if (!signal.aborted) become({ is: 'failed', why: failureReason(error) })
    }
  }

  /** Waits for an idle moment to restart, unless the update is cancelled. */
  function restartUnnoticed(signal: AbortSignal): void {
    later(idleCheckIntervalMs, async () => {
      if (signal.aborted) return
      // An agent would lose its tools in the middle of a session.
      if (!unattended() || !(await idle()) || commands.count() > 0) return restartUnnoticed(signal)
      if (!signal.aborted) restart('nothing')
    })
  }

  function restart(show: LaunchRequest['show']): void {
    start = [{ files: [], links: [], show }]
    quit()
  }

  function rounds(wait: number): void {
    later(wait, () => {
      const { on, looked } = choices.kept()
      // An announcement is not stored, so it is asked for again after each start.
      const isForgotten = announcements && wait === firstCheckDelayMs
      if (on && (isForgotten || looked === null || now() - looked >= day || now() < looked)) void look()
      rounds(dueCheckIntervalMs)
    })
  }
  if (engine || announcements) rounds(firstCheckDelayMs)

  return {
    handlers: {
      'updates.state': state,
      'updates.look': () => void look(),
      'updates.choose': (choice) => {
        choices.keep(choice)
        current.abort()
        // Discard a download made under the old settings, if the platform allows it.
        become(phase.is === 'ready' && engine?.final ? phase : { is: 'idle' })
        if (choices.kept().on) void look()
        return state()
      },
      'updates.restart': () => {
        if (phase.is === 'ready') restart('library')
      },
    },
    state,
    look: () => void look(),
    stayed: () => {
      start = undefined
    },
    startLate(handed) {
      // An automatic install by the platform does not relaunch the app.
      if (phase.is !== 'ready' || engine?.final) return false
      start = [...(start ?? []), ...handed]
      return true
    },
    end() {
      if (!start || !engine?.restart) return quit()
      later(updaterTimeoutMs, quit)
      commands.end()
      engine.restart()
    },
    ending: () => {
      if (phase.is !== 'ready') return
      choices.keep({ installed: { version: phase.version, notes: phase.notes } })
      if (start) restarting(start)
      engine?.install({ start: start !== undefined })
    },
  }
}

const failureReason = (error: unknown): UpdateFailure => (error instanceof UpdateRefused ? error.why : 'unreachable')
