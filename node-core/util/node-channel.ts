/** The channel between the node and a program that `runners.ts` has started. */
import { parentPort } from 'node:worker_threads'

export interface UtilityPort {
  on(event: 'message', listener: (message: { data: unknown }) => void): unknown
  off(event: 'message', listener: (message: { data: unknown }) => void): unknown
  postMessage(message: unknown): void
}
/** The port to the desktop app, if this is one of its utility processes. */
export const appPort: UtilityPort | undefined = Reflect.get(process, 'parentPort')

/** The started program's side of the channel. */
export function channelToNode(onMessage: (message: unknown) => void): (message: object) => void {
  if (parentPort) parentPort.on('message', onMessage)
  else if (appPort) appPort.on('message', ({ data }) => onMessage(data))
  else process.on('message', onMessage)
  const port = parentPort ?? appPort
  return (message) => void (port ? port.postMessage(message) : process.send?.(message))
}
