/**
 * Updates, as a person wants them: looked for at most daily and only where that is switched on, loaded quietly, and
 * installed when the app quits. Knows no Electron: what loads and installs comes in.
 */
import type { UpdateFailure, UpdatesState } from '../../node-core/contract/updates.ts'
import type { LaunchRequest } from '../lifetime/launch-queue.ts'
import type { ScheduleTimeout } from '../node/node-process.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import { compareVersions, type Offer, UpdateRefused } from './release.ts'
import type { UpdateSettingsStore } from './settings.ts'

/** What loads and installs an update. */
export interface Engine {
  /** What there is for this installation on the channel; throws `UpdateRefused`. */
  find(channel: UpdatesState['channel']): Promise<Offer | undefined>
  /** Loads the offer's file and checks it; throws `UpdateRefused`. `told` hears the share that is here, 0 to 1. */
  load(offer: Offer, told: (share: number) => void, signal: AbortSignal): Promise<void>
  /** Installs what was loaded last, as the app ends, and starts it again where that is wanted. */
  install(options: { start: boolean }): void
  /** Whether the system has what was loaded, and installs it whatever a person decides afterwards. */
  readonly final: boolean
  /** Quits, installs and starts the app, where the system does all of it; elsewhere the app quits. */
  readonly restart?: (() => void) | undefined
}

export interface UpdateDeps {
  readonly by: UpdatesState['by']
  readonly version: string
  /** Absent where the app does not update itself. */
  readonly engine: Engine | undefined
  readonly choices: UpdateSettingsStore
  readonly later: ScheduleTimeout
  /** Milliseconds since 1970. */
  now(): number
  /** Whether the app comes back from a restart as it is, without a person. */
  unattended(): boolean
  /** Whether nobody would notice a restart: no window, no import, nobody at the machine. */
  idle(): Promise<boolean>
  quit(): void
  /** Told as the app ends to be started again: with the same options, and with what that start is handed. */
  restarting(handed: readonly LaunchRequest[]): void
  tell(state: UpdatesState): void
}

export interface Updates {
  readonly handlers: Pick<ShellHandlers, 'updates.state' | 'updates.look' | 'updates.choose' | 'updates.restart'>
  /** Looks for a newer version now. */
  look(): void
  state(): UpdatesState
  /** A person kept the app from quitting: a later end is one, and no restart. */
  stayed(): void
  /**
   * Somebody started the app as it ended: answers whether it is started again with that once an update is installed. An
   * installer ends what runs before.
   */
  startLate(handed: readonly LaunchRequest[]): boolean
  /** Ends the app, whose windows and store are closed: by the system's updater, where that is to start it again. */
  end(): void
  /** As the app ends: installs what is ready. */
  ending(): void
}

const day = 24 * 60 * 60_000
/** How often it is seen whether a day is over. */
const dueCheckIntervalMs = 60 * 60_000
/** The first look waits until the app has started. */
const firstCheckDelayMs = 60_000
/** How often it is seen whether a restart would be noticed. */
const idleCheckIntervalMs = 10 * 60_000
/** A system's updater that has not ended the app by then has failed. */
const updaterTimeoutMs = 30_000

export function createUpdates(parts: UpdateDeps): Updates {
  const { by, version, engine, choices, later, now, unattended, idle, quit, restarting, tell } = parts
  // An installer runs when the app has ended: that it failed shows only by the version that runs next.
  const tried = choices.kept().installed?.version
  const refused = engine && tried !== undefined && compareVersions(tried, version) > 0 ? tried : undefined
  if (refused) choices.keep({ installed: undefined })
  let phase: UpdatesState['phase'] = refused ? { is: 'failed', why: 'refused' } : { is: 'idle' }
  /** What the app is handed when it is started again after its end, if it is. */
  let start: readonly LaunchRequest[] | undefined
  /** Aborted when the person decides anew: what an older look brings counts no more. */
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
    if (!engine || ['looking', 'loading', 'ready'].includes(phase.is)) return
    current = new AbortController()
    const { signal } = current
    become({ is: 'looking' })
    choices.keep({ looked: now() })
    try {
      const offer = await engine.find(choices.kept().channel)
      if (signal.aborted) return
      if (!offer) return become({ is: 'idle' })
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

  /** Tries until nobody would notice, or the update is no longer wanted. */
  function restartUnnoticed(signal: AbortSignal): void {
    later(idleCheckIntervalMs, async () => {
      if (signal.aborted) return
      if (!unattended() || !(await idle())) return restartUnnoticed(signal)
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
      if (on && (looked === null || now() - looked >= day || now() < looked)) void look()
      rounds(dueCheckIntervalMs)
    })
  }
  if (engine) rounds(firstCheckDelayMs)

  return {
    handlers: {
      'updates.state': state,
      'updates.look': () => void look(),
      'updates.choose': (choice) => {
        choices.keep(choice)
        current.abort()
        // What was loaded for another channel, or is no longer wanted, is not installed, where that can be helped.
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
      // What the system installs by itself it does not start.
      if (phase.is !== 'ready' || engine?.final) return false
      start = [...(start ?? []), ...handed]
      return true
    },
    end() {
      if (!start || !engine?.restart) return quit()
      later(updaterTimeoutMs, quit)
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
