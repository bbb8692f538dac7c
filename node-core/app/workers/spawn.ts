/** Starts the writer thread. */
import { Worker } from 'node:worker_threads'
import { threadEnvironment } from '../../adapters/compile-cache.ts'
import { VivimError } from '../../contract/errors.ts'
import { connect } from '../../util/rpc.ts'
import { threadEntry } from './entry.ts'
import type { WriterData, WriterNotification, WriterThread } from './writer.ts'

/** Writer young generation in MB. Small, because merge data is long-lived anyway. */
const WRITER_YOUNG = 12

export interface WriterHandle {
  writer: WriterThread
  closed: Promise<number>
  terminate(): Promise<unknown>
}

type OnNews = (news: WriterNotification) => void

export interface WaitingWriter extends Pick<WriterHandle, 'terminate'> {
  /** Resolves once the store is open. Throws storage errors. */
  open(onNews: OnNews): Promise<WriterHandle>
}

export const startWriter = (data: WriterData, onNews: OnNews, entry?: URL): Promise<WriterHandle> =>
  spawnWriter(data, entry).open(onNews)

/** Starts the writer thread. It loads its code, but does not touch the store before `open`. */
export function spawnWriter(data: WriterData, entry = threadEntry('writer')): WaitingWriter {
  const worker = new Worker(entry, {
    workerData: data,
    name: 'writer',
    env: threadEnvironment(),
    resourceLimits: { maxYoungGenerationSizeMb: WRITER_YOUNG },
  })
  const closed = new Promise<number>((resolve) => {
    worker.once('exit', resolve)
  })
  let crash: Error | undefined
  worker.on('error', (error: Error) => {
    crash = error
  })
  const writer = connect<WriterThread>(worker, closed)
  const terminate = (): Promise<unknown> => worker.terminate()
  async function open(onNews: OnNews): Promise<WriterHandle> {
    worker.on('message', (message: unknown) => {
      if (isNotification<WriterNotification>(message)) onNews(message)
    })
    try {
      await writer.ready()
    } catch (error) {
      await terminate()
      throw crash ? new VivimError('internal', 'The writer thread crashed.', { cause: crash }) : error
    }
    return { writer, closed, terminate }
  }
  return { open, terminate }
}

export const isNotification = <N extends { news: string }>(message: unknown): message is N =>
  typeof message === 'object' && message !== null && 'news' in message
