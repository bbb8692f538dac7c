import { createHistogram } from 'node:perf_hooks'
import { setTimeout } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { collectDefaultMetrics, Registry } from 'prom-client'
import { expect, it, vi } from 'vitest'
import { collectEventLoopLag } from './event-loop-lag.ts'
import { createMetrics } from './metrics.ts'

it('has the process metrics of 0.5.0’s library, without a timer that keeps an idle machine awake', () => {
  using intervals = vi.spyOn(globalThis, 'setInterval')
  const names = createMetrics()
    .registry.getMetricsAsArray()
    .map(({ name }) => name)
  expect(intervals.mock.calls.filter(([, milliseconds = 0]) => milliseconds < 60_000)).toEqual([])
  const register = new Registry()
  collectDefaultMetrics({ register, eventLoopMonitoringPrecision: 1000 })
  expect(names.filter((name) => !name.startsWith('vivim_')).sort()).toEqual(
    register
      .getMetricsAsArray()
      .map(({ name }) => name)
      .sort(),
  )
})

it('reports the event loop’s lag without the sampling interval, and none before the first sample', async () => {
  const seconds = [1, 1.5, 1.25]
  const histogram = createHistogram()
  for (const interval of seconds) histogram.record(interval * 1e9)
  const registry = new Registry()
  collectEventLoopLag(registry, histogram)
  const lags = async () => (await registry.getMetricsAsJSON()).map(({ values }) => Number(values[0]?.value.toFixed(2)))
  expect(await lags()).toEqual([0, 0.5, 0.25, 0.2, 0.25, 0.5, 0.5])
  expect(await lags()).toEqual([0, 0, 0, 0, 0, 0, 0])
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
