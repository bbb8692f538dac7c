import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'

/**
 * Keeps many new objects alive, and prints the young generation's size in MiB, for both halves. V8 lets it overflow for as long
 * as a full collection is marking, so this is the smallest size during the last quarter of the run.
 */
const program = (limitAt: number, usesMail: boolean) => `
  import { setImmediate } from 'node:timers/promises'
  import { getHeapSpaceStatistics } from 'node:v8'
  import { limitHeap } from ${JSON.stringify(new URL('./heap-limits.ts', import.meta.url).href)}
  // No timer fires, however slow the machine is.
  global.setTimeout = () => ({ unref() {} })
  const kept = []
  const sizes = []
  for (let n = 0; n < ${limitAt > 0 ? 8_000_000 : 4_000_000}; n++) {
    if (n === ${limitAt}) limitHeap({ usesMail: ${usesMail} })
    kept[n % 50_000] = { n, list: [n] }
    if (n % 5000 > 0) continue
    await setImmediate()
    sizes.push(getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space').space_size / 2 ** 20)
  }
  console.log(Math.min(...sizes.slice(-sizes.length / 4)))`

async function youngMebibytes(limitAt: number, { flags = [] as string[], usesMail = false } = {}): Promise<number> {
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [...flags, '--input-type=module', '--eval', program(limitAt, usesMail)],
    {
      env: {},
    },
  )
  return Number(stdout)
}

it('caps V8’s young generation at 8 MiB, unless the user passes --max-semi-space-size', async () => {
  const [limited, chosen] = await Promise.all([youngMebibytes(0), youngMebibytes(0, { flags: ['--max-semi-space-size=32'] })])
  expect(limited).toBeLessThanOrEqual(8)
  expect(chosen).toBeGreaterThan(8)
})

it('shrinks a young generation that grew past the cap before the node was ready', async () => {
  expect(await youngMebibytes(500_000)).toBeLessThanOrEqual(8)
})

it('does not stall a node to shrink its young generation while it connects to its mailboxes', async () => {
  expect(await youngMebibytes(500_000, { usesMail: true })).toBeGreaterThan(8)
})
