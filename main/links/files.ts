/**
 * Imports files that the user dropped, selected or opened with the app. The node reads them by path, so large files bypass
 * the renderer and the main process. Paths come only from the preload script, dialogs or the OS, never from page scripts.
 */
import { BrowserWindow, dialog } from 'electron'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { Words } from '../messages/index.ts'
import type { NodeChannel } from '../node/ask.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import { readInviteFile } from './invite-file.ts'
import { createOpener, waitForNode } from './opener.ts'
import { groupPaths } from './paths.ts'

export interface Files {
  readonly handlers: Pick<ShellHandlers<{ sender: Electron.WebContents }>, 'files.open' | 'files.choose' | 'folders.choose'>
  /** Imports the files once the node is ready. Returns the errors of imports that could not start. */
  open(paths: readonly string[]): Promise<VivimError[]>
}

export function createFiles({ node, words }: { node: NodeChannel; words: () => Words }): Files {
  const opener = createOpener(node)
  return {
    handlers: {
      'files.open': async ({ paths, private: isPrivate }) => ({ import: await opener(paths, isPrivate) }),
      'files.choose': async ({ kind, private: isPrivate }, { sender }) => {
        const many = ['multiSelections'] as const
        const { filePaths } = await dialog.showOpenDialog(
          windowOf(sender),
          kind === 'folder'
            ? { title: words()('files.folder'), properties: ['openDirectory', ...many, 'showHiddenFiles'] }
            : { title: words()('files.files'), properties: ['openFile', ...many] },
        )
        const invite = await readInviteFile(filePaths)
        if (invite) return { imports: [], invite }
        return { imports: await Promise.all(groupPaths(filePaths).map((group) => opener(group, isPrivate))) }
      },
      async 'folders.choose'(_, { sender }) {
        const { filePaths } = await dialog.showOpenDialog(windowOf(sender), {
          title: words()('files.folder'),
          properties: ['openDirectory', 'createDirectory', 'showHiddenFiles'],
        })
        return { path: filePaths[0] ?? null }
      },
    },
    async open(paths) {
      await waitForNode(node)
      const ends = await Promise.allSettled(groupPaths(paths).map((group) => opener(group)))
      return ends.flatMap((end) => (end.status === 'rejected' ? [asError(end.reason)] : []))
    },
  }
}

function windowOf(page: Electron.WebContents): BrowserWindow {
  const window = BrowserWindow.fromWebContents(page)
  if (!window) throw new VivimError('forbidden')
  return window
}

const asError = (error: unknown): VivimError => (error instanceof VivimError ? error : new VivimError('internal'))
