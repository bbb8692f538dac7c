import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { VivimError } from '../../node-core/contract/errors.ts'
import { wordsFor } from '../messages/index.ts'
import type { NodeState } from '../node/node-state.ts'
import { trayMenu } from './menu.ts'
import { type TrayFacts, trayIcons, trayState } from './state.ts'
import { createWatch, type NodeView } from './watch.ts'

const id = 'abcdefghijklmnopqrstuvwxya'
const calm: NodeView = {
  overview: { headline: 'local', tone: 'neutral' },
  importing: false,
  problems: [],
  nodes: [],
  recent: [{ id, title: 'Lisbon' }],
}
const facts: TrayFacts = { node: { state: 'ready' }, locked: false, paused: false, view: calm, titles: true }
const failed: NodeState = { state: 'failed', error: new VivimError('store-locked'), again: true }

describe('the system tray', () => {
  it.each([
    [{}, 'local', 'on'],
    [{ view: { ...calm, overview: { headline: 'mail', tone: 'good' } } }, 'mail', 'on'],
    [{ view: { ...calm, overview: { headline: 'relay-down', tone: 'warning' } } }, 'relay-down', 'trouble'],
    [{ view: { ...calm, overview: { headline: 'relay-down', tone: 'warning' }, importing: true } }, 'importing', 'syncing'],
    [{ view: { ...calm, overview: undefined } }, 'trouble', 'trouble'],
    [{ view: { ...calm, importing: true } }, 'importing', 'syncing'],
    [{ view: { ...calm, nodes: [{ behind: true, trouble: false }] } }, 'syncing', 'syncing'],
    [{ view: { ...calm, nodes: [{ behind: false, trouble: true }] } }, 'unreached', 'trouble'],
    [{ view: { ...calm, nodes: [{ behind: true, trouble: true }] } }, 'unreached', 'trouble'],
    [{ view: { ...calm, problems: ['no-backup'] } }, 'local', 'on'],
    [{ view: { ...calm, problems: ['damage'], importing: true } }, 'trouble', 'trouble'],
    [{ paused: true, view: { ...calm, nodes: [{ behind: true, trouble: false }] } }, 'paused', 'paused'],
    [{ locked: true, paused: true }, 'locked', 'locked'],
    [{ view: undefined }, 'starting', 'on'],
    [{ node: { state: 'starting' } }, 'starting', 'on'],
    [{ node: failed }, 'failed', 'trouble'],
    [{ node: { state: 'given-up', ends: 5 } }, 'given-up', 'trouble'],
    [{ node: { state: 'stopped' } }, 'stopped', 'on'],
  ] as const)('shows, for the app state %o, the status line “%s” and the icon “%s”', (more, line, picture) => {
    expect(trayState({ ...facts, ...more } as TrayFacts)).toMatchObject({ line, picture })
  })

  it('lists no recent conversations when the app is locked, the node has failed or the user has turned titles off', () => {
    expect(trayState(facts).recent).toEqual(calm.recent)
    for (const more of [{ locked: true }, { titles: false }, { node: failed }])
      expect(trayState({ ...facts, ...more }).recent).toEqual([])
  })

  it('has a PNG file for every status icon, in both the “outlined” and the “template” image style', () => {
    for (const picture of trayIcons)
      for (const variant of ['outlined', 'template'])
        expect(existsSync(join(import.meta.dirname, `../../resources/tray/${picture}-${variant}.png`))).toBe(true)
  })
})

describe('the tray’s menu', () => {
  const say = wordsFor(['en'])
  const menu = (more: Partial<TrayFacts> = {}, parts = { paused: false, syncs: true, lockable: true }) =>
    trayMenu(say, trayState({ ...facts, ...more }), parts)
  const ids = (items: ReturnType<typeof menu>) => items.map((item) => item.id ?? '—')

  it('lists only the actions that apply to the app’s state, such as no search or settings while locked', () => {
    expect(ids(menu())).toEqual([
      ...[
        'status',
        '—',
        'show',
        'search',
        '—',
        'recent',
        `recent-${id}`,
        '—',
        'pause',
        'lock',
        'lock-everything',
        'settings',
        '—',
        'quit',
      ],
    ])
    expect(ids(menu({}, { paused: true, syncs: true, lockable: false }))).toContain('go-on')
    expect(ids(menu({ locked: true }, { paused: false, syncs: true, lockable: false }))).toEqual([
      ...['status', '—', 'show', '—', '—', 'quit'],
    ])
    expect(ids(menu({ locked: true }))).toEqual(['status', '—', 'show', '—', 'lock-everything', '—', 'quit'])
    expect(ids(menu({ node: failed }))).toContain('again')
    expect(ids(menu({}, { paused: false, syncs: false, lockable: true }))).not.toContain('pause')
  })

  it('shows a conversation title on one shortened line with & escaped, and “Untitled” for a conversation without a title', () => {
    const title = `Cats &\u202e dogs\n\t${'long '.repeat(40)}`
    const recent = [
      { id, title },
      { id, title: null },
    ]
    const labels = menu({ view: { ...calm, recent } }).flatMap(({ id: one, label }) => (one === `recent-${id}` ? [label] : []))
    expect(labels[0]).toMatch(/^Cats && dogs long .*…$/)
    expect([...(labels[0] ?? '')].length).toBeLessThanOrEqual(49)
    expect(labels[1]).toBe('Untitled')
  })
})

it('lists problems in the tray’s menu, once for each label', () => {
  const view = { ...calm, problems: ['disk-full', 'folder-unreadable', 'of-a-later-release', 'no-backup'] }
  const state = trayState({ node: { state: 'ready' }, locked: false, paused: false, titles: false, view })
  expect(trayMenu(wordsFor(['en']), state, { paused: false, syncs: false, lockable: true }).slice(1, 4)).toMatchObject([
    { label: 'Importing has stopped' },
    { label: 'Show problems' },
    { label: 'No recent backup', action: { path: '/protect' } },
  ])
})

describe('the node’s status in the tray', () => {
  const status = {
    imports: { running: 0, waiting: 1 },
    nodes: [{ behind: { here: 0, there: 2 }, trouble: null }],
  }
  /** A node whose answers the test gives, and timers that it moves. */
  function stage() {
    const asked: string[] = []
    const timers: { milliseconds: number; work: () => void; off: boolean }[] = []
    let onMessage: (state: NodeState) => void = () => {}
    let now: NodeState = { state: 'starting' }
    let event: () => void = () => {}
    const wanted = { titles: true }
    let changes = 0
    const send: typeof fetch = async (input) => {
      const path = new URL(String(input)).pathname
      asked.push(path)
      if (path.endsWith('/stream')) {
        const body = new ReadableStream<Uint8Array>({
          start(controller) {
            event = () => controller.enqueue(new Uint8Array(1))
          },
        })
        return new Response(body)
      }
      if (path.endsWith('/problems')) return Response.json({ items: [{ kind: 'no-backup' }] })
      if (path.endsWith('/overview')) return Response.json({ headline: 'address-down', tone: 'warning', home: 'NAS' })
      return Response.json(path.endsWith('/status') ? status : { items: [{ id, title: 'Lisbon', more: 1 }] })
    }
    const watch = createWatch({
      node: {
        get state() {
          return now
        },
        address: async () => ({ origin: 'http://127.0.0.1:1', token: 't' }),
        on: (listener) => {
          onMessage = listener
          return () => {}
        },
      },
      send,
      later: (milliseconds, work) => {
        const timer = { milliseconds, work, off: false }
        timers.push(timer)
        return () => {
          timer.off = true
        }
      },
      titles: () => wanted.titles,
      onChange: () => changes++,
    })
    const next = () => timers.filter(({ off }) => !off)
    return {
      watch,
      asked,
      wanted,
      next,
      onMessage(state: NodeState) {
        now = state
        onMessage(state)
      },
      event: () => event(),
      changes: () => changes,
    }
  }

  it('is refetched after a 3-second delay, not immediately, when the node sends five events in a row', async () => {
    const { watch, asked, wanted, next, onMessage, event, changes } = stage()
    expect(watch.view).toBeUndefined()
    onMessage({ state: 'ready' })
    await expect
      .poll(() => watch.view)
      .toEqual({
        importing: true,
        problems: ['no-backup'],
        nodes: [{ behind: true, trouble: false }],
        overview: { headline: 'address-down', tone: 'warning' },
        recent: [{ id, title: 'Lisbon' }],
      })
    await expect.poll(() => next().map(({ milliseconds }) => milliseconds)).toEqual([30_000])
    for (let n = 0; n < 5; n++) event()
    await expect.poll(() => next().some(({ milliseconds }) => milliseconds === 3000)).toBe(true)
    const statuses = () => asked.filter((path) => path.endsWith('/status')).length
    expect(statuses()).toBe(1)
    expect(changes()).toBe(1)

    wanted.titles = false
    watch.look()
    await expect.poll(() => watch.view?.recent).toEqual([])
    onMessage({ state: 'starting' })
    expect(watch.view).toBeUndefined()
  })
})

it('shows the unread count in the tray, except while the app is locked', () => {
  const view = { ...calm, unread: 3 }
  expect([false, true].map((locked) => trayState({ ...facts, view, locked }).unread)).toEqual([3, 0])
})
