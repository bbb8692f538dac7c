import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { beforeEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { sized, testSeed } from '../../../tests/kit/soak.ts'
import { rowMigrations } from './rows.fixture.ts'
import { openSqliteStorage } from './storage.ts'

const fixture = fileURLToPath(new URL('./kill.fixture.ts', import.meta.url))

/** Starts the writing process and kills it as soon as it has acknowledged `lines` batches; answers what it said. */
async function killAfter(directory: string, lines: number): Promise<string[]> {
  const child: ChildProcess = spawn(process.execPath, [fixture, directory], { stdio: ['ignore', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  const output: string[] = []
  if (!child.stdout) throw new Error('no output')
  for await (const line of createInterface({ input: child.stdout })) {
    output.push(line)
    if (output.length === lines + 1) child.kill('SIGKILL')
  }
  await exited
  return output
}

describe('a process that writes to the database', () => {
  let directory: string
  beforeEach(() => {
    directory = testFolder()
  })

  it('loses no committed transaction and leaves no partial transaction when killed repeatedly at random moments', async () => {
    const seed = testSeed
    let random = seed
    for (let kill = 0; kill < sized(5, 20); kill++) {
      random = (random * 48271 + 11) % 2147483647
      const output = await killAfter(directory, random % 60)
      expect(output[0], `seed ${seed}`).toBe('open')
      const acknowledged = Number(output.at(-1)) || 0
      await using storage = await openSqliteStorage({ directory, migrations: rowMigrations })
      expect((await storage.facts()).unclean).toBe(true)
      const batches = await storage.all<{ batch: number; rows: number }>(
        'SELECT batch, count(*) AS rows FROM row GROUP BY batch ORDER BY batch',
      )
      expect(batches, `seed ${seed}`).toEqual(batches.map((_, index) => ({ batch: index + 1, rows: 1 + ((index + 1) % 3) })))
      expect(batches.length, `seed ${seed}`).toBeGreaterThanOrEqual(acknowledged)
    }
    await using storage = await openSqliteStorage({ directory, migrations: rowMigrations })
    expect((await storage.facts()).unclean).toBe(false)
    expect(await storage.check()).toEqual([])
  })

  it('makes another process’s attempt to open the database fail with “store-locked” until the writer is killed', async () => {
    const child = spawn(process.execPath, [fixture, directory], { stdio: ['ignore', 'pipe', 'inherit'] })
    const exited = once(child, 'exit')
    await once(child.stdout, 'data')
    const opening = openSqliteStorage({ directory, migrations: rowMigrations })
    await expect(opening).rejects.toMatchObject({ code: 'store-locked', detail: expect.stringContaining(String(child.pid)) })
    child.kill('SIGKILL')
    await exited
    await using storage = await openSqliteStorage({ directory, migrations: rowMigrations })
    expect((await storage.facts()).unclean).toBe(true)
  })
})
