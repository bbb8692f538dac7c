/** FIFO queue that serializes access to the write connection. */
import { VivimError } from '../../contract/errors.ts'

export class Queue {
  #tail: Promise<unknown> = Promise.resolve()
  #closed = false

  /** Runs `work` after all earlier tasks have settled. Error: `unavailable` once closed. */
  run<T>(work: () => Promise<T> | T): Promise<T> {
    if (this.#closed) return Promise.reject(new VivimError('unavailable'))
    const turn = this.#tail.then(work)
    this.#tail = turn.then(nothing, nothing)
    return turn
  }

  /** Rejects new tasks and waits for queued ones. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#tail
  }
}

const nothing = () => {}
