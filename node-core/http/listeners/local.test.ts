import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { checkLocal, localAddress, publishLocalAddress, withdrawLocalAddress } from './local.ts'

it('picks a new Windows named pipe at each start, and reports a stopped or crashed node’s pipe as “unavailable”', async () => {
  const dataDirectory = testFolder()
  const config = { dataDirectory, shortDirectory: '', platform: 'win32' } as const
  const first = await publishLocalAddress(config, randomBytes)
  expect(first).toMatch(/^\\\\\.\\pipe\\vivim-\d+-[0-9a-f]{32}$/)
  expect(localAddress(config)).toBe(first)
  expect(await publishLocalAddress(config, randomBytes)).not.toBe(first)

  await withdrawLocalAddress(config)
  await expect(checkLocal(localAddress(config))).rejects.toMatchObject({ code: 'unavailable' })
  await writeFile(join(dataDirectory, 'run/pipe'), `${spawnSync(process.execPath, ['--version']).pid}-00`)
  await expect(checkLocal(localAddress(config))).rejects.toMatchObject({ code: 'unavailable' })
})
