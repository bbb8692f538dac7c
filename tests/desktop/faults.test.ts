/** Faults inside the node, which a utility process treats otherwise than Node does. */
import { expect, it } from 'vitest'
import { launchApp } from '../electron/launch-app.ts'
import { leaveOut, requires } from '../kit/requires.ts'

const rejectsAtSignal = `process.on('SIGUSR2', () => void Promise.reject(new Error('planted')))`

it('restarts the node after an unhandled rejection and after a fatal error', async (test) => {
  await requires(test, 'desktop')
  await requires(test, 'posix')
  if (process.env['VIVIM_DESKTOP']) leaveOut(test, 'no fault can be planted in a utility process of Electron’s')
  await using app = await launchApp({
    args: ['--hidden'],
    environment: { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(rejectsAtSignal)}` },
  })
  const runs = async () => (await app.drive.trays())[0]?.menu?.some(({ id }) => id === 'lock')
  for (const signal of ['SIGUSR2', 'SIGABRT']) {
    await expect.poll(runs).toBe(true)
    const before = Number(await app.nodePid())
    process.kill(before, signal)
    await expect.poll(async () => (await app.nodePid()) ?? before).not.toBe(before)
  }
  expect(await app.quit()).toBe(0)
})
