/** What pages ask of the app's life on this computer, and of its node. */
import type { ComputerChoices, CrashReport, NodeProcessState } from '../../node-core/contract/computer.ts'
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
  readonly node: Pick<NodeProcess, 'state' | 'start' | 'hear'>
  tray(): Promise<boolean>
  knowsMetered(): boolean
  readonly sandbox: boolean
  quit(): void
  /** Opens a folder in the system's own program. */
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
  node.hear((message) => {
    if (message.type === 'folder') data = message.path
  })
  const get = async () => {
    const { whenClosed, trayTitles, anyNetwork, meteredHere } = choices.now
    const chosen: ComputerChoices = { startAtLogin: login.on, whenClosed, trayTitles, anyNetwork, meteredHere }
    const facts = { tray: await parts.tray(), knowsMetered: parts.knowsMetered(), sandbox: parts.sandbox }
    return { choices: chosen, facts }
  }
  return {
    'computer.get': get,
    async 'computer.set'({ startAtLogin, ...others }) {
      if (startAtLogin !== undefined && startAtLogin !== login.on) login.set(startAtLogin)
      const given = Object.entries(others).filter(([, value]) => value !== undefined)
      if (given.length > 0 && !choices.change(Object.fromEntries(given)))
        throw new VivimError('internal', 'It could not be written down, and holds until the app ends.')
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

/** How the node stands, as pages are told. */
export function toNodeStatus(state: NodeState): NodeProcessState {
  if (state.state !== 'failed') return state
  const { error, again } = state
  return { state: 'failed', code: error.code, text: error.message.slice(0, 2000), again }
}
