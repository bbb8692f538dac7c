/** IPC handlers for computer settings, crash reports and node control. */
import type { ComputerChoices, CrashReport, NodeProcessState } from '../../node-core/contract/desktop/computer.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { CrashReports } from '../node/crash-reports.ts'
import type { NodeProcess } from '../node/node-process.ts'
import type { NodeState } from '../node/node-state.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import type { Login } from './login.ts'
import type { ComputerSettingsStore } from './settings.ts'

export interface ComputerDeps {
  readonly choices: ComputerSettingsStore
  readonly login: Login
  readonly reports: CrashReports
  readonly node: Pick<NodeProcess, 'state' | 'start' | 'onMessage'>
  tray(): Promise<boolean>
  knowsMetered(): boolean
  readonly sandbox: boolean
  quit(): void
  /** Opens a folder in the file manager. */
  openFolder(path: string): void
}
export type ComputerHandlers = Pick<
  ShellHandlers,
  | 'computer.get'
  | 'computer.set'
  | 'reports.list'
  | 'reports.show'
  | 'reports.clear'
  | 'node.standing'
  | 'node.start'
  | 'data.show'
  | 'app.quit'
>

export function createComputerHandlers(parts: ComputerDeps): ComputerHandlers {
  const { choices, login, reports, node } = parts
  let data: string | undefined
  node.onMessage((message) => {
    if (message.type === 'folder') data = message.path
  })
  const get = async () => {
    const { whenClosed, trayTitles, anyNetwork, meteredHere, stayAwake } = choices.now
    const chosen: ComputerChoices = { startAtLogin: login.on, whenClosed, trayTitles, anyNetwork, meteredHere, stayAwake }
    const facts = { tray: await parts.tray(), knowsMetered: parts.knowsMetered(), sandbox: parts.sandbox }
    return { choices: chosen, facts }
  }
  return {
    'computer.get': get,
    async 'computer.set'({ startAtLogin, ...others }) {
      if (startAtLogin !== undefined && startAtLogin !== login.on) login.set(startAtLogin)
      const given = Object.entries(others).filter(([, value]) => value !== undefined)
      if (given.length > 0 && !choices.change(Object.fromEntries(given)))
        throw new VivimError('internal', 'The setting could not be saved. It applies until you quit.')
      return await get()
    },
    'reports.list': (): CrashReport[] => reports.list(),
    'reports.show': () => void parts.openFolder(reports.folder),
    'reports.clear': () => void reports.clear(),
    'node.standing': () => toNodeStatus(node.state),
    'node.start': () => void node.start(),
    'data.show'() {
      if (data === undefined) throw new VivimError('unavailable')
      parts.openFolder(data)
    },
    'app.quit': () => void parts.quit(),
  }
}

/** Converts the node's state to the form sent to renderers. */
export function toNodeStatus(state: NodeState): NodeProcessState {
  if (state.state !== 'failed') return state
  const { error, again } = state
  return { state: 'failed', code: error.code, text: error.message.slice(0, 2000), again }
}
