/** The channel between the node and a program that `runners.ts` has started. */

import { parentPort } from 'node:worker_threads'
import type { Port } from './rpc.ts'

export interface UtilityPort {
  on(event: 'message', listener: (message: { data: unknown }) => void): unknown
  off(event: 'message', listener: (message: { data: unknown }) => void): unknown
  postMessage(message: unknown): void
}
/** The port to the desktop app, if this is one of its utility processes. */
export const appPort: UtilityPort | undefined = Reflect.get(process, 'parentPort')

/** The started program's side of the channel. */
export const portToNode: Port = parentPort ?? {
  postMessage: (message) => void (appPort ? appPort.postMessage(message) : process.send?.(message)),
  on: (event, listener) => (appPort ? appPort.on(event, ({ data }) => listener(data)) : process.on(event, listener)),
}
