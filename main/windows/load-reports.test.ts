import { EventEmitter } from 'node:events'
import type { BrowserWindow, WebContents } from 'electron'
import { expect, it } from 'vitest'
import { type ErrorCode, VivimError } from '../../node-core/contract/errors.ts'
import { testFolder } from '../../tests/kit/cleanup.ts'
import { readStartReport } from '../install/start-report.ts'
import { stateOf } from '../keys/state.ts'
import type { NodeState } from '../node/node-state.ts'
import { createLoadReports } from './load-reports.ts'

function waitForWindow(first: NodeState = { state: 'ready' }) {
  const webContents = new EventEmitter() as WebContents
  const events = new EventEmitter()
  const listen = (name: string, listener: () => void) => {
    events.on(name, listener)
    return () => {}
  }
  const node = { state: first, on: (listener) => listen('node', listener) }
  const loads = createLoadReports({
    windows: { onOpened: (listener) => listener({ webContents } as BrowserWindow) },
    node,
    keys: () =>
      stateOf({ lock: { is: 'open' }, how: 'click', node: node.state, trouble: 'none', recovering: false, restore: undefined }),
    later: (_, work) => listen('late', work),
  })
  const folder = testFolder()
  loads.report(folder, webContents)
  function become(state: NodeState): void {
    node.state = state
    events.emit('node')
  }
  return { webContents, loads, become, wait: () => events.emit('late'), read: () => readStartReport(folder) }
}
const failed = (code: ErrorCode): NodeState => ({ state: 'failed', error: new VivimError(code, 'The cause.'), again: false })

it.each([
  ['is ready', { state: 'ready' }, {}],
  ['asks for a passphrase', failed('passphrase-needed'), {}],
  ['finds the library in use', failed('store-locked'), { notOpen: expect.stringContaining('Another process') }],
  ['cannot load', failed('internal'), { failure: expect.stringMatching(/^Its node could not start.*The cause/) }],
  ['keeps crashing', { state: 'given-up', ends: 5 }, { failure: 'Its node crashed 5 times.' }],
] as const)('waits for the node, and reports when it %s', (_, state, report) => {
  const { webContents, loads, become, read } = waitForWindow({ state: 'starting' })
  loads.loaded(webContents)
  expect(read()).toBeUndefined()
  become(state)
  expect(read()).toEqual(report)
})

it('reports no failure for a node that takes long to open the library', () => {
  const { webContents, loads, wait, read } = waitForWindow({ state: 'starting' })
  loads.loaded(webContents)
  wait()
  expect(read()).toEqual({ notOpen: 'It is still being opened.' })
})

it('reports nothing until the window has loaded', () => {
  const { webContents, loads, read } = waitForWindow()
  expect(read()).toBeUndefined()
  loads.loaded(webContents)
  expect(read()).toEqual({})
})

it('reports a window whose process ends before it has loaded', () => {
  const { webContents, read } = waitForWindow()
  webContents.emit('render-process-gone', {}, { reason: 'launch-failed', exitCode: 18 })
  expect(read()?.failure).toContain('launch-failed, code 18')
})
