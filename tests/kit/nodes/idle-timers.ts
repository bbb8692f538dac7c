/** Timers for a node whose idle work runs only when the test says so. */
import { vi } from 'vitest'
import { IDLE_AFTER_MS } from '../../../node-core/base/idle-work.ts'
import { foreground } from '../../../node-core/util/foreground.ts'
import type { SocialNode } from './social-node.ts'

export function idleTimers() {
  const waiting = new Set<() => void>()
  return {
    after(milliseconds: number, run: () => void): () => void {
      if (milliseconds === IDLE_AFTER_MS) waiting.add(run)
      const timer = milliseconds === IDLE_AFTER_MS ? undefined : setTimeout(run, milliseconds).unref()
      return () => {
        waiting.delete(run)
        clearTimeout(timer)
      }
    },
    async runIdleWork({ node }: SocialNode): Promise<void> {
      await node.idle()
      await vi.waitUntil(() => !foreground.isBusy(), 10_000)
      for (const run of [...waiting]) if (waiting.delete(run)) run()
      await node.idle()
    },
  }
}
