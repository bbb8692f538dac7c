/** Native context menus, used when the renderer does not show its own. */
import { type BrowserWindow, clipboard, Menu, session } from 'electron'
import type { Words } from '../messages/index.ts'
import { openOutside } from '../windows/guards.ts'
import { pathOf } from '../windows/window-state.ts'
import type { Windows } from '../windows/windows.ts'
import { type ContextAction, contextTemplate } from './context.ts'

export const createContextMenus =
  ({ windows, words }: { windows: Windows; words: () => Words }) =>
  (window: BrowserWindow): void => {
    window.webContents.on('context-menu', (_, clicked) => {
      // Linux has only per-session dictionaries, and an in-memory session cannot add words.
      const under = { ...clicked, learns: process.platform !== 'linux' }
      const template = contextTemplate(words(), under, (chosen) => act(windows, window, under, chosen))
      if (template.length > 0) Menu.buildFromTemplate(template).popup({ window })
    })
  }

function act(windows: Windows, window: BrowserWindow, { x, y }: { x: number; y: number }, chosen: ContextAction): void {
  const { webContents: contents } = window
  const does: { readonly [D in ContextAction['do']]: (chosen: Extract<ContextAction, { do: D }>) => unknown } = {
    'replace': ({ word }) => contents.replaceMisspelling(word),
    // Adding to the OS dictionary needs a persistent session.
    'learn': ({ word }) => session.defaultSession.addWordToSpellCheckerDictionary(word),
    // The quick-capture window cannot show search results.
    'search': ({ words }) => windows.tell(windows.all().includes(window) ? window : windows.show(), { type: 'search', words }),
    'open-window': ({ url }) => windows.open(pathOf(url)),
    'open-outside': ({ url }) => openOutside(url),
    'copy-link': ({ url }) => clipboard.writeText(url),
    'copy-image': () => contents.copyImageAt(x, y),
    // Electron shows a save dialog. The file name comes from the renderer and is untrusted.
    'save-image': ({ url }) => contents.downloadURL(url),
  }
  void does[chosen.do](chosen as never)
}
