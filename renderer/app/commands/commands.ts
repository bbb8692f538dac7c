/**
 * Global commands and keyboard shortcuts, used to build the palette and the help page.
 * Invariant: every shortcut that a screen handles is listed here.
 */
import type { AppCommandId, PageCommandId, SectionCommandId } from '../../../node-core/contract/desktop/commands.ts'
import type { MessageId } from '../../messages/shape.ts'
import { sectionIds, sections } from '../../screens/settings/sections.ts'
import type { Host } from '../host.ts'
import type { Preferences } from '../preferences.ts'

/** UI and host operations available to a command. */
export interface CommandContext {
  readonly host: Pick<Host, 'call'>
  readonly go: (address: string) => void
  readonly change: (some: Partial<Preferences>) => void
}

export interface Command {
  readonly id: AppCommandId | PageCommandId | SectionCommandId
  readonly name: MessageId
  /** Category shown next to the name. */
  readonly group: 'go' | 'do' | 'look' | 'settings' | 'app'
  /** Extra search keywords. */
  readonly words?: MessageId
  /** Offered before anything is typed. */
  readonly first?: boolean
  readonly act: (context: CommandContext) => void
}

const navigateTo =
  (address: string): Command['act'] =>
  ({ go }) =>
    go(address)
const setAppearance =
  (some: Partial<Preferences>): Command['act'] =>
  ({ change }) =>
    change(some)

export const commands: readonly Command[] = [
  { id: 'library', name: 'app.library', group: 'go', first: true, act: navigateTo('/') },
  { id: 'search', name: 'app.search', group: 'go', first: true, act: navigateTo('/search') },
  { id: 'notes', name: 'notes.title', group: 'go', words: 'commands.notes.words', act: navigateTo('/notes') },
  {
    id: 'capture',
    name: 'capture.title',
    group: 'do',
    words: 'commands.capture.words',
    first: true,
    act: navigateTo('/capture'),
  },
  { id: 'import', name: 'commands.import', group: 'do', words: 'commands.import.words', first: true, act: navigateTo('/import') },
  { id: 'export', name: 'commands.export', group: 'do', words: 'commands.export.words', act: navigateTo('/settings/storage') },
  { id: 'backup', name: 'commands.backup', group: 'do', words: 'commands.backup.words', act: navigateTo('/settings/backup') },
  { id: 'restore', name: 'restore.link', group: 'do', words: 'commands.restore.words', act: navigateTo('/restore') },
  { id: 'light', name: 'commands.light', group: 'look', words: 'commands.theme.words', act: setAppearance({ theme: 'light' }) },
  { id: 'dark', name: 'commands.dark', group: 'look', words: 'commands.theme.words', act: setAppearance({ theme: 'dark' }) },
  {
    id: 'system',
    name: 'commands.system',
    group: 'look',
    words: 'commands.theme.words',
    act: setAppearance({ theme: 'system' }),
  },
  {
    id: 'language',
    name: 'commands.language',
    group: 'look',
    words: 'commands.language.words',
    act: navigateTo('/settings/language'),
  },
  { id: 'settings', name: 'app.settings', group: 'go', first: true, act: navigateTo('/settings') },
  ...sectionIds.map(
    (id): Command => ({ id: `settings-${id}`, name: sections[id].name, group: 'settings', act: navigateTo(`/settings/${id}`) }),
  ),
  {
    id: 'keys',
    name: 'commands.shortcuts',
    group: 'go',
    words: 'commands.shortcuts.words',
    first: true,
    act: navigateTo('/help#help-keys'),
  },
  { id: 'help', name: 'app.help', group: 'go', words: 'commands.help.words', act: navigateTo('/help') },
]

/** Desktop-only commands, also available through native menus and shortcuts. */
export const appCommands: readonly (Command & { readonly id: AppCommandId })[] = (
  ['new-window', 'back', 'forward', 'reload', 'zoom-in', 'zoom-out', 'zoom-reset', 'lock', 'lock-everything', 'updates'] as const
).map((id) => ({
  id,
  name: `commands.app.${id}`,
  group: 'app',
  // biome-ignore lint/plugin: the shell carries out its own commands, as from its menu.
  act: ({ host }) => void host.call('commands.do', { id }).catch(() => undefined),
}))

/** Shortcut scopes. */
export const shortcutScopes = ['everywhere', 'feed', 'library', 'search', 'reader'] as const
export interface Shortcut {
  readonly place: (typeof shortcutScopes)[number]
  readonly name: MessageId
  /** Alternative key combinations. `Mod` is ⌘ on a Mac, Ctrl elsewhere. */
  readonly keys: readonly (readonly string[])[]
}

export const shortcuts: readonly Shortcut[] = [
  { place: 'everywhere', name: 'commands.key.palette', keys: [['Mod', 'K'], ['/']] },
  { place: 'everywhere', name: 'commands.key.sidebar', keys: [['Mod', 'B']] },
  { place: 'everywhere', name: 'commands.key.close', keys: [['Esc']] },
  { place: 'everywhere', name: 'commands.shortcuts', keys: [['?']] },
  { place: 'feed', name: 'commands.key.move', keys: [['↑'], ['↓'], ['j'], ['k']] },
  { place: 'feed', name: 'places.share.open', keys: [['Enter']] },
  { place: 'library', name: 'commands.key.move', keys: [['↑'], ['↓'], ['j'], ['k']] },
  { place: 'library', name: 'commands.key.ends', keys: [['Home'], ['End']] },
  { place: 'library', name: 'commands.key.open', keys: [['Enter']] },
  { place: 'library', name: 'commands.key.star', keys: [['s']] },
  { place: 'library', name: 'commands.key.archive', keys: [['e']] },
  { place: 'library', name: 'commands.key.delete', keys: [['Delete']] },
  { place: 'library', name: 'commands.key.filter', keys: [['f']] },
  { place: 'search', name: 'commands.key.results', keys: [['↓'], ['↑'], ['j'], ['k']] },
  { place: 'search', name: 'commands.key.hit', keys: [['Enter']] },
  { place: 'search', name: 'commands.key.field', keys: [['Esc']] },
  { place: 'reader', name: 'reader.next', keys: [[']'], ['Alt', '↓']] },
  { place: 'reader', name: 'reader.previous', keys: [['['], ['Alt', '↑']] },
  { place: 'reader', name: 'reader.key.list', keys: [['Esc']] },
  { place: 'reader', name: 'commands.key.star', keys: [['s']] },
  { place: 'reader', name: 'commands.key.delete', keys: [['Delete']] },
  { place: 'reader', name: 'reader.key.move', keys: [['j'], ['k'], ['↓'], ['↑']] },
  { place: 'reader', name: 'reader.key.ends', keys: [['Home'], ['End']] },
  { place: 'reader', name: 'reader.key.choose', keys: [['x'], ['Space']] },
  {
    place: 'reader',
    name: 'reader.key.extend',
    keys: [
      ['Shift', 'j'],
      ['Shift', 'k'],
    ],
  },
  { place: 'reader', name: 'library.bulk.all', keys: [['Mod', 'A']] },
  { place: 'reader', name: 'reader.key.copy', keys: [['Mod', 'C']] },
  { place: 'reader', name: 'reader.key.note', keys: [['n']] },
  { place: 'reader', name: 'reader.key.edit', keys: [['e']] },
  { place: 'reader', name: 'reader.key.tag', keys: [['t']] },
  {
    place: 'reader',
    name: 'reader.key.branch',
    keys: [
      ['Alt', '←'],
      ['Alt', '→'],
    ],
  },
  { place: 'reader', name: 'reader.key.find', keys: [['Mod', 'F']] },
  { place: 'reader', name: 'reader.key.print', keys: [['Mod', 'P']] },
  { place: 'reader', name: 'reader.key.rename', keys: [['F2']] },
]
