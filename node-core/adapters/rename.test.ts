import { expect, it, vi } from 'vitest'
import { rename } from './rename.ts'

const failingTwice = (code: string) => vi.fn().mockRejectedValueOnce({ code }).mockRejectedValueOnce({ code })

it('retries a file rename after EPERM (file locked) on Windows, but not after ENOENT or on Linux', async () => {
  const attempt = failingTwice('EPERM')
  await rename('a', 'b', { platform: 'win32', attempt })
  expect(attempt).toHaveBeenCalledTimes(3)
  await expect(rename('a', 'b', { platform: 'win32', attempt: failingTwice('ENOENT') })).rejects.toEqual({ code: 'ENOENT' })
  await expect(rename('a', 'b', { platform: 'linux', attempt: failingTwice('EPERM') })).rejects.toEqual({ code: 'EPERM' })
})
