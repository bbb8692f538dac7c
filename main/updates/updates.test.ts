import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { UpdatesState } from '../../node-core/contract/desktop/updates.ts'
import { newerVersionIn } from '../../node-core/util/releases/announced.ts'
import { type Offer, UpdateRefused } from '../../node-core/util/releases/release.ts'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { createUpdateSettings } from './settings.ts'
import { createUpdates, type Engine } from './updates.ts'

const folder = fileFolder()
const day = 24 * 60 * 60_000
const offer: Offer = { version: '2.0.0', notes: 'new', file: { name: 'a', arch: 'x64', sha512: '', size: 1 } }
const from = { sender: {} } as never

let files = 0
/** Updates whose time, network and idleness the test moves by hand. */
function stage(change: Partial<Engine> = {}, { on = true, engine = true, version = '1.0.0', kept = {}, announcement = '' } = {}) {
  const file = join(folder, `${files++}.json`)
  writeFileSync(file, JSON.stringify({ on, channel: 'stable', looked: null, ...kept }))
  const done: string[] = []
  const reported: UpdatesState[] = []
  const timers: { at: number; work: () => void }[] = []
  const world = { now: 1000 * day, idle: false, unattended: true, commands: 0 }
  const updates = createUpdates({
    by: 'app',
    version,
    engine: engine
      ? {
          final: false,
          find: async (channel) => {
            done.push(`find ${channel}`)
            return offer
          },
          load: async (_, share) => {
            done.push('load')
            share(0.5)
          },
          install: ({ start }) => void done.push(`install${start ? ' and start' : ''}`),
          ...change,
        }
      : undefined,
    announcements: announcement
      ? { site: 'https://example.org', find: async () => newerVersionIn(announcement, version) }
      : undefined,
    choices: createUpdateSettings(file),
    later: (milliseconds, work) => {
      const timer = { at: world.now + milliseconds, work }
      timers.push(timer)
      return () => void timers.splice(timers.indexOf(timer), 1)
    },
    now: () => world.now,
    unattended: () => world.unattended,
    idle: async () => world.idle,
    commands: {
      count: () => world.commands,
      end() {
        world.commands = 0
      },
    },
    quit: () => void done.push('quit'),
    restarting: (handed) => void done.push(`next: ${handed.map(({ files, show }) => [show, ...files].join(' ')).join(', ')}`),
    tell: (state) => void reported.push(state),
  })
  /** Lets time pass, one timer after the other, and what they start run to its end. */
  const pass = async (milliseconds: number) => {
    const end = world.now + milliseconds
    for (;;) {
      const next = timers.filter(({ at }) => at <= end).sort((a, b) => a.at - b.at)[0]
      if (!next) break
      timers.splice(timers.indexOf(next), 1)
      world.now = Math.max(world.now, next.at)
      next.work()
      await new Promise(setImmediate)
    }
    world.now = end
  }
  const settle = () => new Promise(setImmediate)
  return { updates, done, reported, world, pass, settle, file }
}

it('checks for updates once a day when update checks are on, and never when they are off', async () => {
  const on = stage({ find: async () => void on.done.push('find') as undefined })
  await on.pass(day / 2)
  expect(on.done).toEqual(['find'])
  await on.pass(3 * day)
  expect(on.done).toHaveLength(4)
  const off = stage({}, { on: false })
  await off.pass(5 * day)
  expect(off.done).toEqual([])
  expect(JSON.parse(readFileSync(on.file, 'utf8')).looked).toBeGreaterThan(1000 * day)
})

it('downloads an available update automatically, and installs the update when the app quits', async () => {
  const { updates, done, reported, pass } = stage()
  await pass(day / 4)
  expect(reported.map(({ phase }) => phase.is)).toEqual(['looking', 'loading', 'loading', 'ready'])
  expect(updates.state().phase).toEqual({ is: 'ready', version: '2.0.0', notes: 'new' })
  updates.ending()
  expect(done).toEqual(['find stable', 'load', 'install'])
})

it('shows an update’s release notes once the app is running the new version', async () => {
  const { updates, pass, file } = stage()
  await pass(day / 4)
  updates.ending()
  const kept = JSON.parse(readFileSync(file, 'utf8'))
  expect(stage({}, { kept, version: '2.0.0' }).updates.state().notes).toBe('new')
  expect(stage({}, { kept }).updates.state()).not.toHaveProperty('notes')
})

it('marks an update as failed when the app still starts with the old version after the installation', async () => {
  const kept = { installed: { version: '2.0.0', notes: 'new' } }
  for (const version of ['2.0.0', '2.1.0']) expect(stage({}, { kept, version }).updates.state().phase).toEqual({ is: 'idle' })
  expect(stage({}, { kept: { installed: { version: 'damaged', notes: '' } } }).updates.state().phase).toEqual({ is: 'idle' })
  const { updates, done, pass, world, file } = stage({}, { kept })
  expect(updates.state().phase).toEqual({ is: 'failed', why: 'refused' })
  expect(JSON.parse(readFileSync(file, 'utf8'))).not.toHaveProperty('installed')
  world.idle = true
  await pass(3 * day)
  updates.ending()
  expect(done).toEqual(['find stable', 'load', 'install'])
})

it('restarts to install a downloaded update only once the app is idle, and relaunches without a window', async () => {
  const { updates, done, pass, world } = stage()
  await pass(day / 4)
  expect(done).not.toContain('quit')
  world.idle = true
  await pass(day / 24)
  expect(done).toContain('quit')
  updates.ending()
  expect(done.slice(-2)).toEqual(['next: nothing', 'install and start'])
})

it('tells the update installer to relaunch the app when the user opens a file while the app is quitting', async () => {
  const late = [{ files: ['/a.zip'], links: [], show: 'library' }] as const
  const { updates, done, pass } = stage()
  expect(updates.startLate(late)).toBe(false)
  await pass(day / 4)
  expect(updates.startLate(late)).toBe(true)
  updates.ending()
  expect(done.slice(-2)).toEqual(['next: library /a.zip', 'install and start'])
  const final = stage({ final: true })
  await final.pass(day / 4)
  expect(final.updates.startLate(late)).toBe(false)
})

it('calls the operating system updater’s restart function only after the app has shut down for an update', async () => {
  const { updates, done, pass, world } = stage({ restart: () => void done.push('restart') })
  await pass(day / 4)
  world.idle = true
  await pass(day / 24)
  expect(done.slice(-2)).toEqual(['load', 'quit'])
  updates.end()
  expect(done.at(-1)).toBe('restart')
  await pass(60_000)
  expect(done.at(-1)).toBe('quit')
})

it('does not call the operating system updater’s restart function when the user quits with an update downloaded', async () => {
  const { updates, done, pass } = stage({ restart: () => void done.push('restart') })
  await pass(day / 4)
  updates.end()
  expect(done.slice(-2)).toEqual(['load', 'quit'])
})

it('does not restart automatically for an update while an agent runs one of the app’s commands', async () => {
  const { done, pass, world } = stage()
  Object.assign(world, { idle: true, commands: 1 })
  await pass(day / 2)
  expect(done).not.toContain('quit')
  world.commands = 0
  await pass(day / 2)
  expect(done).toContain('quit')
})

it('ends the app’s commands before the macOS updater waits for them, when the user asks for the restart', async () => {
  const { updates, done, pass, world } = stage({ restart: () => void done.push(`restart with ${world.commands} commands`) })
  world.commands = 2
  await pass(day / 2)
  updates.handlers['updates.restart'](undefined, from)
  updates.end()
  expect(done.at(-1)).toBe('restart with 0 commands')
})

it('does not restart automatically for an update when the user would have to type a passphrase afterwards', async () => {
  const { done, pass, world } = stage()
  world.unattended = false
  world.idle = true
  await pass(2 * day)
  expect(done).not.toContain('quit')
  world.unattended = true
  await pass(day / 24)
  expect(done).toContain('quit')
})

it('installs an update on quit without relaunching the app when the user earlier cancelled the restart for that update', async () => {
  const { updates, done, pass } = stage()
  await pass(day / 4)
  updates.handlers['updates.restart'](undefined, from)
  updates.stayed()
  updates.ending()
  expect(done.at(-1)).toBe('install')
})

it('restarts to install an update when the user asks', async () => {
  const { updates, done, pass } = stage()
  updates.handlers['updates.restart'](undefined, from)
  expect(done).toEqual([])
  await pass(day / 4)
  updates.handlers['updates.restart'](undefined, from)
  updates.ending()
  expect(done.slice(-3)).toEqual(['quit', 'next: library', 'install and start'])
})

it('installs nothing and sets the update status to “failed” with the reason when verifying or downloading an update fails', async () => {
  for (const why of ['untrusted', 'damaged', 'refused', 'unreachable'] as const) {
    const load = why === 'untrusted' ? {} : { load: () => Promise.reject(new UpdateRefused(why, '')) }
    const find = why === 'untrusted' ? { find: () => Promise.reject(new UpdateRefused(why, '')) } : {}
    const { updates, done, pass } = stage({ ...load, ...find })
    await pass(day / 4)
    expect(updates.state().phase).toEqual({ is: 'failed', why })
    updates.ending()
    expect(done.filter((one) => one.startsWith('install'))).toEqual([])
  }
})

it('discards a pending update when the user disables updates or changes the release channel, even during a check', async () => {
  let answer: (offer: Offer) => void = () => undefined
  const slow = stage({ find: () => new Promise((resolve) => (answer = resolve)) })
  await slow.pass(day / 4)
  slow.updates.handlers['updates.choose']({ on: false }, from)
  answer(offer)
  await slow.settle()
  expect(slow.updates.state()).toMatchObject({ on: false, phase: { is: 'idle' } })
  expect(slow.done).toEqual([])

  const ready = stage()
  await ready.pass(day / 4)
  ready.updates.handlers['updates.choose']({ channel: 'beta' }, from)
  await ready.settle()
  expect(ready.done).toEqual(['find stable', 'load', 'find beta', 'load'])
  ready.updates.handlers['updates.choose']({ on: false }, from)
  ready.updates.ending()
  expect(ready.done).not.toContain('install')
})

it('still shows an update as ready after the user disables updates, if the operating system has queued the installation', async () => {
  const { updates, done, pass } = stage({ final: true })
  await pass(day / 4)
  updates.handlers['updates.choose']({ on: false }, from)
  expect(updates.state()).toMatchObject({ on: false, phase: { is: 'ready', version: '2.0.0' } })
  updates.ending()
  expect(done.at(-1)).toBe('install')

  let loaded: () => void = () => undefined
  const late = stage({ final: true, load: () => new Promise((resolve) => (loaded = resolve)) })
  await late.pass(day / 4)
  late.updates.handlers['updates.choose']({ on: false }, from)
  expect(late.updates.state().phase).toEqual({ is: 'idle' })
  loaded()
  await late.settle()
  expect(late.updates.state().phase).toMatchObject({ is: 'ready' })
})

it('never checks for, downloads or installs updates in a build without a self-updater', async () => {
  const { updates, done, pass } = stage({}, { engine: false })
  await pass(3 * day)
  updates.handlers['updates.look'](undefined, from)
  updates.handlers['updates.restart'](undefined, from)
  updates.ending()
  expect(done).toEqual([])
})

it('turns update checks off when the update settings file is empty or invalid', () => {
  const file = join(folder, 'damaged.json')
  for (const text of ['', '{', '{"on":"yes"}']) {
    writeFileSync(file, text)
    expect(createUpdateSettings(file).kept()).toEqual({ on: false, channel: 'stable', looked: null })
  }
})

it.each([
  ['{"version":"1.1.0","site":"https://elsewhere.example"}', { is: 'announced', version: '1.1.0', site: 'https://example.org' }],
  ['{"version":"1.0.0"}', { is: 'idle' }],
  ['{"version":"2. Call this number"}', { is: 'failed', why: 'unreachable' }],
])('takes only a newer version number from the site’s announcement %s', async (announcement, phase) => {
  const { updates } = stage({}, { engine: false, announcement })
  updates.look()
  await expect.poll(() => updates.state().phase).toEqual(phase)
})
