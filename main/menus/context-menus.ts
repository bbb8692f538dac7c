/** The menus of right clicks in windows; where the page has one of its own, it opens that, and this one is not asked. */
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
      // On Linux Electron has no dictionary but that of a session, and the windows' learns nothing: it is in memory.
      const under = { ...clicked, learns: process.platform !== 'linux' }
      const template = contextTemplate(words(), under, (chosen) => act(windows, window, under, chosen))
      if (template.length > 0) Menu.buildFromTemplate(template).popup({ window })
    })
  }

function act(windows: Windows, window: BrowserWindow, { x, y }: { x: number; y: number }, chosen: ContextAction): void {
  const { webContents: contents } = window
  const does: { readonly [D in ContextAction['do']]: (chosen: Extract<ContextAction, { do: D }>) => unknown } = {
    'replace': ({ word }) => contents.replaceMisspelling(word),
    // The system's dictionary learns it, by a session that is not in memory.
    'learn': ({ word }) => session.defaultSession.addWordToSpellCheckerDictionary(word),
    // The window for quick capture shows no results.
    'search': ({ words }) => windows.tell(windows.all().includes(window) ? window : windows.show(), { type: 'search', words }),
    'open-window': ({ url }) => windows.open(pathOf(url)),
    'open-outside': ({ url }) => openOutside(url),
    'copy-link': ({ url }) => clipboard.writeText(url),
    'copy-image': () => contents.copyImageAt(x, y),
    // Electron asks where to: the file's name is the page's, and nothing of it is trusted.
    'save-image': ({ url }) => contents.downloadURL(url),
  }
  void does[chosen.do](chosen as never)
}
