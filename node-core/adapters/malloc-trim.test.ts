import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { expect, it } from 'vitest'
import { leaveOut } from '../../tests/kit/requires.ts'

const program = `
  import { trimMalloc } from ${JSON.stringify(new URL('malloc-trim.ts', import.meta.url).href)}
  let buffers = Array.from({ length: 2000 }, () => Buffer.alloc(50_000, 1))
  buffers = buffers.filter((_, at) => at % 20 === 19)
  gc()
  gc()
  const before = process.memoryUsage.rss()
  await trimMalloc()
  console.log(JSON.stringify([before - process.memoryUsage.rss(), buffers.every((one) => one.every((byte) => byte === 1))]))`

it('returns the freed memory between buffers that are still in use', (context) => {
  if (!existsSync('/etc/ld.so.cache')) leaveOut(context, 'It needs glibc.')
  const output = execFileSync(process.execPath, ['--expose-gc', '--input-type=module', '-e', program])
  const [returned, isIntact] = JSON.parse(output.toString())
  expect(returned).toBeGreaterThan(50e6)
  expect(isIntact).toBe(true)
})
