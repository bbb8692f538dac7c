/** How much the node does by itself: decided here by what the machine is at, and told to the node. */
import type { ToNode } from '../../node-core/contract/desktop.ts'
import type { NodeProcess, ScheduleTimeout } from '../node/node-process.ts'
import type { ComputerSettingsStore } from './settings.ts'

export interface MachineFacts {
  /** It is about to sleep. */
  readonly asleep: boolean
  readonly battery: boolean
  readonly metered: boolean
}

/** @param paused a person paused the exchange with other nodes */
export function workPolicyFor(
  { asleep, battery, metered }: MachineFacts,
  { anyNetwork, paused }: { readonly anyNetwork: boolean; readonly paused: boolean },
): ToNode & { type: 'pace' } {
  const level = asleep ? 'paused' : (battery || metered) && !anyNetwork ? 'saving' : 'normal'
  return { type: 'pace', level, sync: !paused }
}

/** The machine, as Electron and the system have it. */
export interface SystemMonitor {
  /** Calls with each change that the system tells; not every system tells of its power. */
  on(listener: (change: 'suspend' | 'resume' | 'power') => void): void
  onBattery(): Promise<boolean>
  /** The machine's own addresses and whether it is online: another value is another network. */
  network(): string
  /** Whether the network costs; undefined where the system does not say. */
  metered(): Promise<boolean | undefined>
}

export interface WorkPolicyController {
  readonly paused: boolean
  /** Pauses the exchange with other nodes, or goes on with it, until the app ends. */
  pause(paused: boolean): void
  /** Whether the system says if a network costs, as it was asked last. */
  readonly knowsMetered: boolean
  /** Calls `listener` after each change. */
  on(listener: () => void): void
}

/** Between two looks at what the system does not tell of, in milliseconds. */
const pollIntervalMs = 15_000

export function createWorkPolicyController(
  node: Pick<NodeProcess, 'post'>,
  choices: ComputerSettingsStore,
  source: SystemMonitor,
  later: ScheduleTimeout,
): WorkPolicyController {
  let facts: MachineFacts = { asleep: false, battery: false, metered: false }
  let said: boolean | undefined
  let paused = false
  let network = source.network()
  let told = ''
  const listeners: (() => void)[] = []
  const tell = () => {
    const pace = workPolicyFor(facts, { anyNetwork: choices.now.anyNetwork, paused })
    const text = JSON.stringify(pace)
    if (text === told) return
    told = text
    node.post(pace)
    for (const listener of listeners) listener()
  }
  const ask = async () => {
    const [battery, metered] = await Promise.all([source.onBattery(), source.metered()])
    said = metered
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
      // A machine that sleeps looks at nothing: it woke, or never slept, and did not say so.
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
      return said !== undefined
    },
    on: (listener) => void listeners.push(listener),
  }
}
