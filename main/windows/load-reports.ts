/** Tells `npm start` whether the window that it asked for has loaded, and whether the node runs. */
import type { WebContents } from 'electron'
import type { KeysState } from '../../node-core/contract/desktop/shell-keys.ts'
import { type StartReport, writeStartReport } from '../install/start-report.ts'
import type { NodeProcess, ScheduleTimeout } from '../node/node-process.ts'
import type { NodeState } from '../node/node-state.ts'
import type { Windows } from './windows.ts'

/** Less than `npm start` waits, because that would end the app in the middle of a long upgrade. */
const NODE_WAIT_MS = 90_000

export interface LoadReports {
  /** Records that the UI runs in this window. */
  loaded(contents: WebContents): void
  /** Writes a report into `folder` once the node and the window, if there is one, have started or failed. */
  report(folder: string, contents: WebContents | undefined): void
}

interface Parts {
  windows: Pick<Windows, 'onOpened'>
  node: Pick<NodeProcess, 'on' | 'state'>
  keys(): KeysState
  later: ScheduleTimeout
}

/** Undefined while the node starts. A node that asks for a key has shown that it runs. */
function reportOfNode(node: NodeState, keys: KeysState): StartReport | undefined {
  if (node.state === 'given-up') return { failure: `Its node crashed ${node.ends} times.` }
  if (keys.is === 'failed')
    return keys.code === 'internal' ? { failure: `Its node could not start. ${keys.text}` } : { notOpen: keys.text }
  return node.state === 'starting' && keys.is !== 'closed' ? undefined : {}
}

export function createLoadReports({ windows, node, keys, later }: Parts): LoadReports {
  const results = new WeakMap<WebContents, StartReport>()
  const waiting = new Map<string, { contents: WebContents | undefined; isLate: boolean }>()
  function writeReports(): void {
    for (const [folder, { contents, isLate }] of waiting) {
      const ofWindow = contents ? results.get(contents) : {}
      const ofNode = reportOfNode(node.state, keys()) ?? (isLate ? { notOpen: 'It is still being opened.' } : undefined)
      const report = ofWindow?.failure ? ofWindow : ofWindow && ofNode
      if (!report) continue
      writeStartReport(folder, report)
      waiting.delete(folder)
    }
  }
  function settle(contents: WebContents, result: StartReport): void {
    results.set(contents, result)
    writeReports()
  }
  node.on(writeReports)
  windows.onOpened(({ webContents: contents }) =>
    contents.on('render-process-gone', (_, { reason, exitCode }) =>
      settle(contents, { failure: `The window’s process ended (${reason}, code ${exitCode}).` }),
    ),
  )
  return {
    loaded: (contents) => settle(contents, {}),
    report(folder, contents) {
      const launch = { contents, isLate: false }
      waiting.set(folder, launch)
      later(NODE_WAIT_MS, () => {
        launch.isLate = true
        writeReports()
      })
      writeReports()
    },
  }
}
