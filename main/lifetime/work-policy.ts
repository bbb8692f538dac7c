/** Derives the node's background-work policy from the power and network state. */
import type { ToNode } from '../../node-core/contract/desktop/desktop.ts'
import type { NodeProcess, ScheduleTimeout } from '../node/node-process.ts'
import type { ComputerSettingsStore } from './settings.ts'

export interface MachineFacts {
  /** The machine is suspending. */
  readonly asleep: boolean
  readonly battery: boolean
  readonly metered: boolean
}

/** @param paused whether the user paused sync */
export function workPolicyFor(
  { asleep, battery, metered }: MachineFacts,
  { anyNetwork, paused }: { readonly anyNetwork: boolean; readonly paused: boolean },
): ToNode & { type: 'work-policy' } {
  const level = asleep ? 'paused' : (battery || metered) && !anyNetwork ? 'saving' : 'normal'
  return { type: 'work-policy', level, sync: !paused }
}

/** Source of power and network state. */
export interface SystemMonitor {
  /** Subscribes to system events. Not every platform emits `power`. */
  on(listener: (change: 'suspend' | 'resume' | 'power') => void): void
  onBattery(): Promise<boolean>
  /** A snapshot of local addresses and online state, compared to detect network changes. */
  network(): string
  /** Whether the connection is metered. Undefined if unknown. */
  metered(): Promise<boolean | undefined>
  /** Keeps the computer from sleeping when idle, until the returned function is called. */
  preventSleep(): () => void
}

export interface WorkPolicyController {
  readonly paused: boolean
  /** Pauses or resumes sync. Not persisted across restarts. */
  pause(paused: boolean): void
  /** Whether the OS reported a metered status at the last check. */
  readonly knowsMetered: boolean
  /** Calls `listener` after each change. */
  on(listener: () => void): void
}

/** Poll interval for state that has no change events, in milliseconds. */
const pollIntervalMs = 15_000

export function createWorkPolicyController(
  node: Pick<NodeProcess, 'post'>,
  choices: ComputerSettingsStore,
  source: SystemMonitor,
  later: ScheduleTimeout,
): WorkPolicyController {
  let facts: MachineFacts = { asleep: false, battery: false, metered: false }
  let reported: boolean | undefined
  let paused = false
  let network = source.network()
  let notified = ''
  const listeners: (() => void)[] = []
  const tell = () => {
    const workPolicy = workPolicyFor(facts, { anyNetwork: choices.now.anyNetwork, paused })
    const text = JSON.stringify(workPolicy)
    if (text === notified) return
    notified = text
    node.post(workPolicy)
    for (const listener of listeners) listener()
  }
  let allowSleep: (() => void) | undefined
  const stayAwake = (wanted: boolean): void => {
    if (wanted) allowSleep ??= source.preventSleep()
    else {
      allowSleep?.()
      allowSleep = undefined
    }
  }
  const ask = async () => {
    const [battery, metered] = await Promise.all([source.onBattery(), source.metered()])
    reported = metered
    stayAwake(choices.now.stayAwake && !battery)
    facts = { ...facts, battery, metered: metered ?? choices.now.meteredHere }
    tell()
  }
  const lookAround = async () => {
    const now = source.network()
    if (now !== network) {
      network = now
      if (!facts.asleep) node.post({ type: 'look' })
    }
    if (!facts.asleep) await ask()
  }
  let looksAsleep = 0
  const watch = () => {
    later(pollIntervalMs, () => {
      // Timers do not fire during sleep, so the machine is awake and the resume event was missed.
      if (facts.asleep && ++looksAsleep > 1) wake()
      void lookAround()
      watch()
    })
  }
  const wake = () => {
    facts = { ...facts, asleep: false }
    tell()
    node.post({ type: 'look' })
    void lookAround()
  }

  source.on((change) => {
    if (change === 'resume') return wake()
    if (change === 'power') return void ask()
    looksAsleep = 0
    facts = { ...facts, asleep: true }
    tell()
  })
  choices.on(() => void ask())
  void ask()
  watch()
  return {
    get paused() {
      return paused
    },
    pause(next) {
      paused = next
      tell()
    },
    get knowsMetered() {
      return reported !== undefined
    },
    on: (listener) => void listeners.push(listener),
  }
}
