/**
 * Imports files that the user dropped, selected or opened with the app. The node reads them by path, so large files bypass
 * the renderer and the main process. Paths come only from the preload script, dialogs or the OS, never from page scripts.
 */
import { basename } from 'node:path'
import { BrowserWindow, dialog } from 'electron'
import type { ShellInput } from '../../node-core/contract/desktop/shell.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { Words } from '../messages/index.ts'
import type { NodeChannel } from '../node/ask.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import type { Windows } from '../windows/windows.ts'
import { readInviteFile } from './invite-file.ts'
import { createOpener, waitForNode } from './opener.ts'
import { groupPaths } from './paths.ts'

type Choice = ShellInput<'files.answer'>['choice']
const MAX_WAITING = 1000

export interface Files {
  readonly handlers: Pick<
    ShellHandlers<{ sender: Electron.WebContents }>,
    'files.open' | 'files.choose' | 'files.waiting' | 'files.answer' | 'folders.choose'
  >
  /** Imports the files once a window has said who can read them. Returns the errors of imports that could not start. */
  open(paths: readonly string[]): Promise<VivimError[]>
}

export function createFiles({ node, windows, words }: { node: NodeChannel; windows: Windows; words: () => Words }): Files {
  const opener = createOpener(node)
  const waiting = new Map<number, { name: string; answer(choice: Choice): void }>()
  let last = 0
  function announce(): void {
    for (const window of windows.all()) windows.tell(window, { type: 'files-waiting' })
  }
  async function askAndOpen(paths: readonly string[]): Promise<void> {
    if (waiting.size >= MAX_WAITING) throw new VivimError('too-many-requests')
    const choice = await new Promise<Choice>((answer) => waiting.set(++last, { name: basename(paths[0] ?? ''), answer }))
    if (choice === 'cancel') return
    await waitForNode(node)
    await opener(paths, choice === 'private')
  }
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
      'files.waiting': () => [...waiting].map(([id, { name }]) => ({ id, name })),
      'files.answer'({ ids, choice }) {
        for (const id of ids) {
          waiting.get(id)?.answer(choice)
          waiting.delete(id)
        }
        announce()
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
      const ends = Promise.allSettled(groupPaths(paths).map(askAndOpen))
      announce()
      return (await ends).flatMap((end) => (end.status === 'rejected' ? [asError(end.reason)] : []))
    },
  }
}

function windowOf(page: Electron.WebContents): BrowserWindow {
  const window = BrowserWindow.fromWebContents(page)
  if (!window) throw new VivimError('forbidden')
  return window
}

const asError = (error: unknown): VivimError => (error instanceof VivimError ? error : new VivimError('internal'))
