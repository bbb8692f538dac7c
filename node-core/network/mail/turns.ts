/** The order of uploads. A relay takes about one mail a second, so in a large circle many mails wait for their turn. */
import PQueue from 'p-queue'
import { RANK } from './waits.ts'

export interface Turns {
  /**
   * Runs `upload` after those of a higher rank, and earlier ones of its own. With `mayYield`, it returns false instead if a
   * withdrawal has gone first. The caller then stores its item, because the outbox may hold a withdrawal behind it.
   */
  take(rank: number, upload: () => Promise<void>, options?: { mayYield: boolean }): Promise<boolean>
  isBusy(): boolean
}

export function createTurns(): Turns {
  const queue = new PQueue({ concurrency: 1 })
  const yielding = new Set<(isUploaded: false) => void>()

  return {
    isBusy: () => queue.size + queue.pending > 0,
    take(rank, upload, options) {
      const { promise, resolve, reject } = Promise.withResolvers<boolean>()
      const mayYield = options?.mayYield && rank < RANK.withdrawal
      if (mayYield) yielding.add(resolve)
      async function run(): Promise<void> {
        if (mayYield && !yielding.delete(resolve)) return
        await upload()
        resolve(true)
        if (rank < RANK.withdrawal) return
        for (const giveUp of yielding) giveUp(false)
        yielding.clear()
      }
      queue.add(run, { priority: rank }).catch(reject)
      return promise
    },
  }
}
