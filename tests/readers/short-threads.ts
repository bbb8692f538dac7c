/**
 * Runs each import's and each node's search thread in this thread instead. Starting them is otherwise most of a schedule's cost.
 * It changes the whole process.
 */
import { EventEmitter } from 'node:events'
import { syncBuiltinESMExports } from 'node:module'
import v8 from 'node:v8'
import threads, { MessageChannel, type Transferable, type WorkerOptions } from 'node:worker_threads'

let loading: Promise<unknown> | undefined
let runs = 0

class InlineWorker extends EventEmitter {
  readonly #channel = new MessageChannel()

  constructor(entry: URL, { workerData }: WorkerOptions) {
    super()
    this.#channel.port1.on('message', (message) => this.emit('message', message))
    // An entry point reads its port and data when it is evaluated, so only one loads at a time.
    loading = loading?.then(async () => {
      const original = { workerData: threads.workerData, parentPort: threads.parentPort }
      replace(threads, { workerData, parentPort: this.#channel.port2 })
      await import(`${entry}?run=${++runs}`).catch((error) => this.emit('error', error))
      replace(threads, original)
    })
  }

  postMessage(message: unknown, transfer?: readonly Transferable[]): void {
    this.#channel.port1.postMessage(message, transfer)
  }

  async terminate(): Promise<void> {
    this.#channel.port1.close()
    this.emit('exit', 0)
  }
}

function replace(builtin: object, exports: object): void {
  Object.assign(builtin, exports)
  syncBuiltinESMExports()
}

export function runShortThreadsInline(): void {
  if (loading) return
  loading = Promise.resolve()
  const Worker = new Proxy(threads.Worker, {
    construct: (Original, [entry, options]) =>
      ['importer', 'search'].includes(options?.name) ? new InlineWorker(entry, options) : new Original(entry, options),
  })
  replace(threads, { Worker })
  // Those threads force garbage collections, which would now cover every node. Without the flag, they find no collector.
  replace(v8, { setFlagsFromString() {} })
}
