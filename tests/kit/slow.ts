/**
 * Most races in a UI test show only when the test runs later than usual, or the node's answers do.
 * `VIVIM_TEST_SLOW=steps` and `VIVIM_TEST_SLOW=answers` cause these on purpose.
 */
import { setTimeout as sleep } from 'node:timers/promises'

const slow = process.env['VIVIM_TEST_SLOW']
if (slow && !['steps', 'answers'].includes(slow)) throw new Error('VIVIM_TEST_SLOW must be "steps" or "answers".')
const DELAY_MS = 300

/** The pause at each step of a test. */
export const stepPauseMs: number = slow === 'steps' ? DELAY_MS : 0

/** With slow answers, a request takes a random time to arrive, and so does its answer. */
export async function maybeDelayed(send: () => Promise<Response>): Promise<Response> {
  if (slow !== 'answers') return send()
  await sleep(Math.random() * DELAY_MS)
  return send().finally(() => sleep(Math.random() * DELAY_MS))
}
