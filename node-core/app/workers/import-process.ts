/**
 * The process of a large import, whose memory all returns to the system when it ends. It only passes messages between the node and
 * the importer's thread, because a thread that reaches its heap limit ends with an error, while a process aborts.
 */
import type { Worker } from 'node:worker_threads'
import { appPort, portToNode } from '../../util/node-channel.ts'
import { type CrashNotification, type ProcessStart, startImporterThread } from './importer-worker.ts'

let thread: Worker | undefined
const post = (message: unknown): void => portToNode.postMessage(message)
portToNode.on('message', (message) => {
  if (thread) return thread.postMessage(message)
  const { kind, cache } = message as ProcessStart
  thread = startImporterThread(kind, cache)
  thread.on('message', post).on('error', (error: NodeJS.ErrnoException) => {
    post({ news: 'crash', code: error.code, stack: error.stack } satisfies CrashNotification)
  })
})

process.on('disconnect', () => process.exit())
// A terminal or a service manager signals the node too, which stops the import so that it can resume. The app ends it with a signal.
if (!appPort) for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {})
