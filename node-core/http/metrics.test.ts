import { setTimeout } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { collectDefaultMetrics, Registry } from 'prom-client'
import { expect, it, vi } from 'vitest'
import { createMetrics } from './metrics.ts'

it('has the process metrics of 0.5.0’s library, without a timer that keeps an idle machine awake', () => {
  using intervals = vi.spyOn(globalThis, 'setInterval')
  const names = createMetrics()
    .registry.getMetricsAsArray()
    .map(({ name }) => name)
  expect(intervals.mock.calls.filter(([, milliseconds = 0]) => milliseconds < 60_000)).toEqual([])
  const register = new Registry()
  collectDefaultMetrics({ register, eventLoopMonitoringPrecision: 1000 })
  expect(names.filter((name) => !name.startsWith('vivim_'))).toEqual(register.getMetricsAsArray().map(({ name }) => name))
})

it('shows a request only in the metrics registry that recorded the request when a process has two registries', async () => {
  const [first, second] = [createMetrics(), createMetrics()]
  first.meter('feed.list', true)(200, 0.01)
  const [one, other] = [await first.registry.metrics(), await second.registry.metrics()]
  for (const text of [one, other]) expect(text).toMatch(/^process_resident_memory_bytes \d+/m)
  expect(one).toContain('feed.list')
  expect(other).not.toContain('feed.list')
})

it('lets the garbage collector free a metrics registry that is no longer referenced', async () => {
  setFlagsFromString('--expose-gc')
  const collectGarbage = runInNewContext('gc')
  const registry = new WeakRef(createMetrics().registry)
  // A weak reference keeps its target until the end of the current task.
  await setTimeout()
  collectGarbage()
  expect(registry.deref()).toBeUndefined()
})
