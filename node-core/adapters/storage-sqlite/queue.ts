/** FIFO queue that serializes access to the write connection. */

import { VivimError } from '../../contract/errors.ts'
import { createLock } from '../../util/lock.ts'

export class Queue {
  readonly #lock = createLock()
  #closed = false

  /** Runs `work` after all earlier tasks have settled. Error: `unavailable` once closed. */
  run<T>(work: () => Promise<T> | T): Promise<T> {
    if (this.#closed) return Promise.reject(new VivimError('unavailable'))
    return this.#lock(work)
  }

  /** Rejects new tasks and waits for queued ones. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#lock.idle()
  }
}
