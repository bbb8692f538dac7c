import { setTimeout } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import { createMetrics } from './metrics.ts'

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
