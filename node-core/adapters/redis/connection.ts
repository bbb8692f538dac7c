/** A Redis connection that reconnects automatically and never makes a caller wait long. */

import { createClient } from '@redis/client'
import { backoff } from '../../contract/backoff.ts'

const TIMEOUT_MS = 2000
const MAX_QUEUED_COMMANDS = 10_000

const newClient = (url: string) =>
  createClient({
    url,
    disableOfflineQueue: true,
    commandsQueueMaxLength: MAX_QUEUED_COMMANDS,
    socket: { connectTimeout: TIMEOUT_MS, reconnectStrategy: (attempts) => backoff({ first: 50, most: 1000 }, attempts + 1) },
  })

export interface Connection {
  readonly client: ReturnType<typeof newClient>
  /** Returns undefined if Redis is unreachable, slow or refuses the command. */
  attempt<Result>(command: () => Promise<Result>): Promise<Result | undefined>
  close(): void
}

/** Resolves after the first attempt to connect, even a failed one. `onError` is called once per outage. */
export async function connect(url: string, onError: (error: unknown) => void): Promise<Connection> {
  const client = newClient(url)
  let failing = false
  /** Commands that timed out and are still unanswered. New ones would only queue behind them. */
  let overdue = 0
  const report = (error: unknown): void => {
    if (!failing && client.isOpen) onError(error)
    failing = true
  }
  const first = Promise.withResolvers<unknown>()
  const giveUp = setTimeout(first.resolve, TIMEOUT_MS)
  client.on('error', report).once('error', first.resolve).once('ready', first.resolve)
  client.connect().catch(report)
  await first.promise
  clearTimeout(giveUp)

  return {
    client,
    attempt<Result>(command: () => Promise<Result>) {
      if (!client.isReady || overdue > 0) return Promise.resolve(undefined)
      const { promise, resolve } = Promise.withResolvers<Result | undefined>()
      let late = false
      const timer = setTimeout(() => {
        late = true
        overdue++
        report(new Error('Redis did not answer in time.'))
        resolve(undefined)
      }, TIMEOUT_MS)
      const finish = (result?: Result): void => {
        clearTimeout(timer)
        if (late) overdue--
        resolve(result)
      }
      command().then(
        (result) => {
          failing = false
          finish(result)
        },
        (error: unknown) => {
          report(error)
          finish()
        },
      )
      return promise
    },
    close() {
      if (client.isOpen) client.destroy()
    },
  }
}
