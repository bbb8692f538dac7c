/** Derives the tray's icon and status from the node's state. */
import type { Headline } from '../../node-core/contract/api/overview.ts'
import { problemKindOf } from '../../node-core/contract/problem-kinds.ts'
import type { NodeState } from '../node/node-state.ts'
import type { NodeView } from './watch.ts'

/** The available icons. */
export const trayIcons = ['on', 'syncing', 'trouble', 'locked', 'paused'] as const
export type TrayIcon = (typeof trayIcons)[number]

export interface TrayFacts {
  readonly node: NodeState
  /** True for either lock level. */
  readonly locked: boolean
  readonly paused: boolean
  /** The node's latest status, if available. */
  readonly view: NodeView | undefined
  /** Whether to show conversation titles. */
  readonly titles: boolean
}

/** The status line. Each value has a message `tray.line.<line>`. */
export type TrayLine =
  'starting' | 'failed' | 'given-up' | 'locked' | 'paused' | 'trouble' | 'unreached' | 'importing' | 'syncing' | Headline

export interface TrayState {
  readonly picture: TrayIcon
  readonly line: TrayLine
  readonly recent: NodeView['recent']
  readonly unread: number
  readonly problems: NodeView['problems']
}

export function trayState({ node, locked, paused, view, titles }: TrayFacts): TrayState {
  const recent = locked || !titles || node.state !== 'ready' ? [] : (view?.recent ?? [])
  const line = lineOf(node, locked, paused, view)
  return {
    line,
    picture: line === view?.overview?.headline && view.overview.tone === 'warning' ? 'trouble' : pictureOf(line),
    recent,
    unread: locked ? 0 : (view?.unread ?? 0),
    problems: locked ? [] : (view?.problems ?? []),
  }
}

function lineOf(node: NodeState, locked: boolean, paused: boolean, view: NodeView | undefined): TrayLine {
  if (locked) return 'locked'
  if (node.state !== 'ready') return node.state
  if (!view) return 'starting'
  if (!view.overview || view.problems.some((kind) => !problemKindOf(kind)?.isPrecaution)) return 'trouble'
  if (view.importing) return 'importing'
  if (paused) return 'paused'
  if (view.nodes.some(({ trouble }) => trouble)) return 'unreached'
  if (view.overview.tone === 'warning') return view.overview.headline
  if (view.nodes.some(({ behind }) => behind)) return 'syncing'
  return view.overview.headline
}

const pictures: Readonly<Partial<Record<TrayLine, TrayIcon>>> = {
  'failed': 'trouble',
  'given-up': 'trouble',
  'trouble': 'trouble',
  'unreached': 'trouble',
  'locked': 'locked',
  'paused': 'paused',
  'importing': 'syncing',
  'syncing': 'syncing',
}
const pictureOf = (line: TrayLine): TrayIcon => pictures[line] ?? 'on'
