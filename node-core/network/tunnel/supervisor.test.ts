import { once } from 'node:events'
import { expect, it, vi } from 'vitest'
import type { TunnelStatus } from '../../contract/api/tunnel.ts'
import { superviseTunnel } from './supervisor.ts'

vi.mock('node:timers/promises', () => ({ setTimeout: () => new Promise(setImmediate) }))

/** Answers the checks in order, and returns how many checks had been made at each start of the provider. */
async function startsAfter(answers: TunnelStatus['reachability'][]): Promise<number[]> {
  const starts: number[] = []
  const finished = Promise.withResolvers<void>()
  let checks = 0
  const supervisor = superviseTunnel(
    { provider: 'tailscale', on: true },
    {
      clock: { now: () => 0, monotonic: () => 0 },
      load: async () => ({
        endpoint: { port: 1, forward() {}, close() {}, certify: async () => ({ usable: true }) },
        async provider({ connected, signal }) {
          starts.push(checks)
          connected('https://vivim.example.org')
          await once(signal, 'abort')
        },
      }),
      async probe() {
        if (checks === answers.length) finished.resolve()
        return answers[checks++] ?? 'unknown'
      },
      onAddress() {},
      onError: finished.reject,
    },
  )
  await finished.promise
  await supervisor.stop()
  return starts
}
const failures = (count: number) => Array.from({ length: count }, () => 'unreachable' as const)

it('restarts a tunnel when its previously reachable public address fails five checks in a row', async () => {
  expect(await startsAfter(['reachable', ...failures(5), 'reachable'])).toEqual([0, 6])
})

it('does not restart a tunnel when its public address fails only four checks in a row', async () => {
  expect(await startsAfter(['reachable', ...failures(4), 'reachable', ...failures(4)])).toEqual([0])
})

it('does not restart a tunnel whose public address has never been reachable from this machine', async () => {
  expect(await startsAfter(failures(20))).toEqual([0])
})
