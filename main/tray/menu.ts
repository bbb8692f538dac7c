/** Builds the tray menu as localized data. */
import { problemKindOf } from '../../node-core/contract/problem-kinds.ts'
import type { Words } from '../messages/index.ts'
import type { TrayState } from './state.ts'

export type TrayAction =
  | { readonly do: 'show'; readonly path?: string }
  | { readonly do: 'search' | 'pause' | 'go-on' | 'lock' | 'lock-everything' | 'quit' | 'again' }

export interface TrayItem {
  readonly id?: string
  readonly label?: string
  /** An item without an action is plain text. Without a label too, it is a separator. */
  readonly action?: TrayAction
}

export interface TrayMenuDeps {
  readonly paused: boolean
  /** Whether sync is set up. If not, pause and resume are hidden. */
  readonly syncs: boolean
  /** Whether the node is running with its keys loaded. */
  readonly lockable: boolean
}

/** Maximum title length in characters. */
const longest = 48

export function trayMenu(
  say: Words,
  { line, recent, unread, problems }: TrayState,
  { paused, syncs, lockable }: TrayMenuDeps,
): TrayItem[] {
  const between: TrayItem = {}
  const stuck = line === 'failed' || line === 'given-up'
  const open = line !== 'locked' && !stuck && line !== 'stopped'
  return [
    { id: 'status', label: say(`tray.line.${line}`) },
    ...(stuck ? [{ id: 'again', label: say('tray.again'), action: { do: 'again' } as const }] : []),
    ...problemItems(say, problems),
    between,
    { id: 'show', label: say('tray.show'), action: { do: 'show' } },
    ...(unread > 0
      ? [{ id: 'unread', label: say('tray.unread', { count: unread }), action: { do: 'show', path: '/notifications' } as const }]
      : []),
    ...(open ? [{ id: 'search', label: say('tray.search'), action: { do: 'search' } as const }] : []),
    ...(recent.length > 0 ? [between, { id: 'recent', label: say('tray.recent') }] : []),
    ...recent.map(({ id, title }) => ({
      id: `recent-${id}`,
      label: shortened(title ?? say('tray.untitled')),
      action: { do: 'show', path: `/c/${id}` } as const,
    })),
    between,
    ...(syncs && open
      ? [
          paused
            ? { id: 'go-on', label: say('tray.go-on'), action: { do: 'go-on' } as const }
            : { id: 'pause', label: say('tray.pause'), action: { do: 'pause' } as const },
        ]
      : []),
    ...(lockable && open ? [{ id: 'lock', label: say('tray.lock'), action: { do: 'lock' } as const }] : []),
    ...(lockable
      ? [{ id: 'lock-everything', label: say('tray.lock-everything'), action: { do: 'lock-everything' } as const }]
      : []),
    ...(open
      ? [{ id: 'settings', label: say('tray.settings'), action: { do: 'show', path: '/settings/computer' } as const }]
      : []),
    between,
    { id: 'quit', label: say('tray.quit'), action: { do: 'quit' } },
  ]
}

/** One item for each label. It names no folder or computer, because anyone at the screen can open the menu. */
function problemItems(say: Words, problems: TrayState['problems']): TrayItem[] {
  const byLabel = Map.groupBy(problems.map(problemKindOf), (kind) => kind?.tray ?? (kind?.losesHistory ? 'import' : 'other'))
  return [...byLabel].map(([label, [kind]]) => ({
    id: `problem-${label}`,
    label: say(`tray.problem.${label}`),
    action: { do: 'show', path: kind?.isPrecaution ? kind.screen : '/settings/status' },
  }))
}

/** Truncates a title to one line and escapes it for a menu. */
function shortened(title: string): string {
  const plain = title.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\s]+/gu, ' ').trim()
  const signs = [...plain]
  const cut =
    signs.length > longest
      ? `${signs
          .slice(0, longest - 1)
          .join('')
          .trimEnd()}…`
      : plain
  return cut.replaceAll('&', '&&')
}
