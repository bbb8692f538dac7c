import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { ToNode } from '../../node-core/contract/desktop/desktop.ts'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { createComputerSettings } from './settings.ts'
import { createWorkPolicyController, type SystemMonitor, workPolicyFor } from './work-policy.ts'

const folder = fileFolder()
const settled = () => new Promise<void>((resolve) => setImmediate(resolve))

describe('the node’s background work level', () => {
  const awake = { asleep: false, battery: false, metered: false }
  const usual = { anyNetwork: false, paused: false }
  it.each([
    [awake, usual, 'normal', true],
    [{ ...awake, battery: true }, usual, 'saving', true],
    [{ ...awake, metered: true }, usual, 'saving', true],
    [{ ...awake, battery: true, metered: true }, { ...usual, anyNetwork: true }, 'normal', true],
    [{ ...awake, asleep: true }, { ...usual, anyNetwork: true }, 'paused', true],
    [awake, { ...usual, paused: true }, 'normal', false],
  ] as const)(
    'is “paused” during sleep, and “saving” by default on battery or a metered network (power state %o, settings %o)',
    (facts, wishes, level, sync) => {
      expect(workPolicyFor(facts, wishes)).toEqual({ type: 'work-policy', level, sync })
    },
  )
})

function stage() {
  const reported: ToNode[] = []
  const machine = { blockers: 0, battery: false, network: 'home', metered: undefined as boolean | undefined }
  let change: Parameters<SystemMonitor['on']>[0] = () => {}
  const timers: (() => void)[] = []
  const choices = createComputerSettings(join(folder, `${Math.random()}.json`))
  const pacing = createWorkPolicyController(
    { post: (message) => void reported.push(message) },
    choices,
    {
      on: (listener) => {
        change = listener
      },
      onBattery: async () => machine.battery,
      preventSleep() {
        machine.blockers++
        return () => void machine.blockers--
      },
      network: () => machine.network,
      metered: async () => machine.metered,
    },
    (_, work) => {
      timers.push(work)
      return () => {}
    },
  )
  return {
    reported,
    machine,
    choices,
    pacing,
    change: (one: Parameters<typeof change>[0]) => change(one),
    async tick() {
      timers.shift()?.()
      await settled()
    },
    /** The messages sent since the last call. */
    output: () => reported.splice(0),
  }
}
const workPolicy = (level: 'normal' | 'saving' | 'paused', sync = true) => ({ type: 'work-policy', level, sync })

describe('the desktop app', () => {
  it('tells the node to pause background work when the computer sleeps, and to resume when the computer wakes', async () => {
    const { change, output } = stage()
    await settled()
    output()
    change('suspend')
    expect(output()).toEqual([workPolicy('paused')])
    change('resume')
    expect(output()).toEqual([workPolicy('normal'), { type: 'look' }])
  })

  it('tells the node to resume background work when timers run again after sleep, even if no wake event arrived', async () => {
    const { change, output, tick } = stage()
    await settled()
    change('suspend')
    output()
    await tick()
    expect(output()).toEqual([])
    await tick()
    expect(output()).toEqual([workPolicy('normal'), { type: 'look' }])
  })

  it('tells the node to reduce background work on battery or a metered network, unless a setting allows full speed', async () => {
    const { change, output, tick, machine, choices, pacing } = stage()
    await settled()
    output()
    machine.battery = true
    change('power')
    await settled()
    expect(output()).toEqual([workPolicy('saving')])
    choices.change({ anyNetwork: true })
    await settled()
    expect(output()).toEqual([workPolicy('normal')])
    choices.change({ anyNetwork: false })
    machine.battery = false
    // Not every system reports this.
    await tick()
    expect(output()).toEqual([workPolicy('saving'), workPolicy('normal')])

    machine.metered = true
    machine.network = 'phone'
    await tick()
    expect(output()).toEqual([{ type: 'look' }, workPolicy('saving')])
    expect(pacing.knowsMetered).toBe(true)
    machine.metered = undefined
    await tick()
    expect(output()).toEqual([workPolicy('normal')])
    // Where the system does not report a metered network, the user can set it.
    choices.change({ meteredHere: true })
    await settled()
    expect(output()).toEqual([workPolicy('saving')])
  })

  it('keeps the computer awake only if the user chose that, and only on mains power', async () => {
    const { machine, choices, tick } = stage()
    await tick()
    expect(machine.blockers).toBe(0)
    for (const [stayAwake, battery, blockers] of [
      [true, false, 1],
      [true, true, 0],
      [true, false, 1],
      [false, false, 0],
    ] as const) {
      machine.battery = battery
      choices.change({ stayAwake })
      await tick()
      expect(machine.blockers).toBe(blockers)
    }
  })

  it('tells the node to stop syncing when the user pauses sync, and to sync again when the user resumes', async () => {
    const { output, pacing } = stage()
    await settled()
    output()
    pacing.pause(true)
    expect(output()).toEqual([workPolicy('normal', false)])
    pacing.pause(false)
    expect(output()).toEqual([workPolicy('normal')])
  })
})
