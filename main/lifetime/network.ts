/** Toggles LAN access. Enabling it requires a native confirmation dialog, so a renderer cannot do it alone. */
import { BrowserWindow, dialog } from 'electron'
import { errorOf, VivimError } from '../../node-core/contract/errors.ts'
import type { Words } from '../messages/index.ts'
import { askNode, type NodeChannel } from '../node/ask.ts'
import type { NodeProcess } from '../node/node-process.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'

export interface NetworkDeps {
  /** `address` rejects while the windows are locked, which blocks the change. */
  readonly node: NodeChannel & Pick<NodeProcess, 'restart'>
  readonly words: () => Words
}

export function createNetwork({
  node,
  words,
}: NetworkDeps): Pick<ShellHandlers<{ sender: Electron.WebContents }>, 'network.set'> {
  return {
    async 'network.set'({ open }, { sender }) {
      const window = BrowserWindow.fromWebContents(sender)
      if (!window) throw new VivimError('forbidden')
      if (open && !(await confirmLanAccess(window, words()))) return { done: false }
      const { failed } = await askNode(node, { type: 'network', open }, (message) =>
        message.type === 'network' && message.open === open ? message : undefined,
      )
      if (failed) throw errorOf(failed)
      await node.restart()
      await node.address(new AbortController().signal)
      return { done: true }
    },
  }
}

async function confirmLanAccess(window: BrowserWindow, say: Words): Promise<boolean> {
  const { response } = await dialog.showMessageBox(window, {
    type: 'question',
    message: say('network.title'),
    detail: say('network.text'),
    buttons: [say('dialog.cancel'), say('network.agree')],
    defaultId: 0,
    cancelId: 0,
    noLink: true,
  })
  return response === 1
}
