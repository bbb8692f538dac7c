import { expect, it } from 'vitest'
import { timers } from '../../../tests/kit/clock.ts'
import { createScheduler } from '../../base/scheduler.ts'
import { watchNetwork } from './network-changes.ts'

it('reports each change of the computer’s addresses once', async () => {
  const time = timers()
  const tasks = createScheduler({ clock: { monotonic: () => 0 }, after: time.after, failed: () => () => {} })
  const reported: string[] = []
  let addresses = '192.168.1.5'
  watchNetwork(
    tasks,
    () => reported.push(addresses),
    () => addresses,
  )
  for (addresses of ['192.168.1.5', '192.168.1.5', '', '10.0.0.7', '10.0.0.7']) {
    time.advance(3000)
    await tasks.idle()
  }
  await tasks.stop()
  expect(reported).toEqual(['', '10.0.0.7'])
})
