/** The command table behind the native menus, command palette and shortcut list. Labels are localized separately by id. */

export const menuNames = ['app', 'file', 'edit', 'view', 'go', 'conversation', 'window', 'help'] as const
export type MenuName = (typeof menuNames)[number]

export interface CommandRow {
  readonly id: string
  readonly menu: MenuName
  /** A separator appears between groups. */
  readonly group: number
  /** The submenu that contains the command. */
  readonly under?: 'theme'
  /** The process that runs it. A renderer command is available only while a window reports it as enabled. */
  readonly by: 'app' | 'page'
  /** Requires an open conversation. */
  readonly needs?: 'conversation'
  /** The shortcut, joined by “+”. `Mod` is ⌘ on macOS and Ctrl elsewhere. */
  readonly keys?: string
  /** Overrides `keys` on macOS. */
  readonly macKeys?: string
}

const rows = <const R extends readonly CommandRow[]>(table: R): R => table

export const commandTable = rows([
  { id: 'settings', menu: 'app', group: 1, by: 'page', keys: 'Mod+,' },
  { id: 'new-window', menu: 'file', group: 1, by: 'app', keys: 'Mod+N' },
  { id: 'capture', menu: 'file', group: 1, by: 'page', keys: 'Mod+Shift+N' },
  { id: 'import', menu: 'file', group: 2, by: 'page', keys: 'Mod+O' },
  { id: 'export', menu: 'file', group: 2, by: 'page' },
  { id: 'backup', menu: 'file', group: 2, by: 'page' },
  { id: 'restore', menu: 'file', group: 2, by: 'page' },
  { id: 'print', menu: 'file', group: 3, by: 'page', needs: 'conversation', keys: 'Mod+P' },
  { id: 'pdf', menu: 'file', group: 3, by: 'page', needs: 'conversation', keys: 'Mod+Shift+P' },
  { id: 'lock', menu: 'file', group: 4, by: 'app' },
  { id: 'lock-everything', menu: 'file', group: 4, by: 'app' },
  { id: 'find', menu: 'edit', group: 9, by: 'page', needs: 'conversation', keys: 'Mod+F' },
  { id: 'palette', menu: 'edit', group: 9, by: 'page', keys: 'Mod+K' },
  { id: 'light', menu: 'view', group: 1, under: 'theme', by: 'page' },
  { id: 'dark', menu: 'view', group: 1, under: 'theme', by: 'page' },
  { id: 'system', menu: 'view', group: 1, under: 'theme', by: 'page' },
  { id: 'language', menu: 'view', group: 1, by: 'page' },
  { id: 'zoom-in', menu: 'view', group: 2, by: 'app', keys: 'Mod+Plus' },
  { id: 'zoom-out', menu: 'view', group: 2, by: 'app', keys: 'Mod+-' },
  { id: 'zoom-reset', menu: 'view', group: 2, by: 'app', keys: 'Mod+0' },
  { id: 'reload', menu: 'view', group: 3, by: 'app', keys: 'Mod+R' },
  { id: 'back', menu: 'go', group: 1, by: 'app', keys: 'Alt+Left', macKeys: 'Mod+[' },
  { id: 'forward', menu: 'go', group: 1, by: 'app', keys: 'Alt+Right', macKeys: 'Mod+]' },
  { id: 'library', menu: 'go', group: 2, by: 'page', keys: 'Mod+1' },
  { id: 'search', menu: 'go', group: 2, by: 'page', keys: 'Mod+Shift+F' },
  { id: 'notes', menu: 'go', group: 2, by: 'page', keys: 'Mod+2' },
  { id: 'rename', menu: 'conversation', group: 1, by: 'page', needs: 'conversation', keys: 'F2' },
  { id: 'note', menu: 'conversation', group: 1, by: 'page', needs: 'conversation' },
  { id: 'tag', menu: 'conversation', group: 1, by: 'page', needs: 'conversation' },
  { id: 'star', menu: 'conversation', group: 1, by: 'page', needs: 'conversation' },
  { id: 'archive', menu: 'conversation', group: 1, by: 'page', needs: 'conversation' },
  { id: 'link', menu: 'conversation', group: 2, by: 'page', needs: 'conversation' },
  { id: 'export-one', menu: 'conversation', group: 2, by: 'page', needs: 'conversation' },
  { id: 'hidden', menu: 'conversation', group: 3, by: 'page', needs: 'conversation' },
  { id: 'details', menu: 'conversation', group: 3, by: 'page', needs: 'conversation' },
  { id: 'delete', menu: 'conversation', group: 4, by: 'page', needs: 'conversation' },
  { id: 'help', menu: 'help', group: 1, by: 'page', keys: 'F1', macKeys: 'Mod+?' },
  { id: 'keys', menu: 'help', group: 1, by: 'page', keys: 'Mod+/' },
  { id: 'updates', menu: 'help', group: 2, by: 'app' },
])

export type CommandId = (typeof commandTable)[number]['id']
/** Commands run by the renderer. */
export type PageCommandId = Extract<(typeof commandTable)[number], { by: 'page' }>['id']

export type AppCommandId = Extract<(typeof commandTable)[number], { by: 'app' }>['id']
export const appCommandIds: readonly AppCommandId[] = commandTable.flatMap((row) => (row.by === 'app' ? [row.id] : []))
export const pageCommandIds: readonly PageCommandId[] = commandTable.flatMap((row) => (row.by === 'page' ? [row.id] : []))

/** Opens a settings section. The renderer supplies the sections and their labels. */
export type SectionCommandId = `settings-${string}`

/** Renderer commands that work on any screen, so they can be sent to a window that is still opening. */
export const globalCommandIds: readonly PageCommandId[] = commandTable.flatMap((row: CommandRow & { id: CommandId }) =>
  row.by === 'page' && row.needs === undefined ? [row.id as PageCommandId] : [],
)

/** Whether a command works on any screen. */
export const isGlobalCommand = (id: PageCommandId | SectionCommandId): boolean =>
  id.startsWith('settings-') || globalCommandIds.some((one) => one === id)

/** A command's shortcut, such as `['Mod', 'Shift', 'P']`, if it has one. */
export function keysOf(id: CommandId, mac: boolean): readonly string[] | undefined {
  const row: CommandRow | undefined = commandTable.find((one) => one.id === id)
  const keys = (mac && row?.macKeys) || row?.keys
  return keys?.split('+')
}
