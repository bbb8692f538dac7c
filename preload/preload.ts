/** Exposes the platform, the app version and the shell IPC methods to the renderer. */
import { contextBridge, type IpcRendererEvent, ipcRenderer, webUtils } from 'electron'
import { pathMethod, shellChannels, shellMethodNames } from '../node-core/contract/desktop/shell-names.ts'

const mark = '--vivim-version='
const version = process.argv.find((argument) => argument.startsWith(mark))?.slice(mark.length) ?? ''
const names: readonly string[] = shellMethodNames.filter((name) => name !== pathMethod)

// Never expose `ipcRenderer` itself. Payloads are validated on both sides.
contextBridge.exposeInMainWorld(
  'vivim',
  Object.freeze({
    platform: process.platform,
    version,
    /** Calls the main process. Resolves to a `ShellAnswer`. */
    call: (name: string, input: unknown): Promise<unknown> =>
      names.includes(name)
        ? ipcRenderer.invoke(shellChannels.call, name, input)
        : Promise.reject(new TypeError('The app has no such method.')),
    /**
     * Imports dropped or selected files. Resolves to a `ShellAnswer`, or null if any file is not on disk. Takes `File`
     * objects so that the renderer cannot supply arbitrary paths.
     */
    openFiles: async (files: readonly File[], isPrivate?: boolean): Promise<unknown> => {
      const paths = files.map((file) => webUtils.getPathForFile(file))
      return paths.includes('') ? null : await ipcRenderer.invoke(shellChannels.call, pathMethod, { paths, private: isPrivate })
    },
    /** Subscribes to `ShellEvent`s. Returns an unsubscribe function. */
    on: (listener: (event: unknown) => void): (() => void) => {
      const onMessage = (_: IpcRendererEvent, event: unknown): void => listener(event)
      ipcRenderer.on(shellChannels.event, onMessage)
      return () => void ipcRenderer.removeListener(shellChannels.event, onMessage)
    },
  }),
)
