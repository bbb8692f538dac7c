/** The process of a large import, on the built product. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, type TestContext } from 'vitest'
import { attempt } from '../../node-core/contract/attempt.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { leaveOut } from '../kit/requires.ts'
import { writeAgentSession } from '../kit/services/agent-history.ts'

const slow = { timeout: 180_000 }
const ofProcess = (pid: number, file: string): string => attempt(() => readFileSync(`/proc/${pid}/${file}`, 'utf8')) ?? ''
const isRunning = (pid: number): boolean => ofProcess(pid, 'cmdline') !== ''

/** Starts to import a folder, which counts as large, and pauses the import's process. */
async function pausedImport(context: TestContext) {
  if (process.platform !== 'linux') leaveOut(context, 'reads /proc')
  const machine = await newMachine()
  context.onTestFinished(() => machine[Symbol.asyncDispose]())
  writeAgentSession(join(machine.folder, 'home'), 'claude-code', machine.folder, 'Count the walnuts')
  const serving = await machine.serve()
  const node = Number(serving.child.pid)
  const importAll = () => machine.vivim(['import', join(machine.folder, 'home/.claude/projects')])
  const imported = importAll()
  const find = () =>
    readdirSync('/proc')
      .map(Number)
      .find(
        (pid) => ofProcess(pid, 'status').includes(`PPid:\t${node}\n`) && ofProcess(pid, 'cmdline').includes('import-process'),
      )
  await expect.poll(find, { ...longPoll, interval: 5 }).toBeDefined()
  const child = Number(find())
  process.kill(child, 'SIGSTOP')
  return { machine, serving, node, child, imported, importAll }
}

it('gets nothing in its arguments or environment, and ends with the import', slow, async (context) => {
  const { machine, node, child, imported } = await pausedImport(context)
  const [words, variables] = ['cmdline', 'environ'].map((file) => ofProcess(child, file).split('\0').filter(Boolean))
  process.kill(child, 'SIGCONT')
  expect(words).toEqual([process.execPath, expect.stringMatching(/import-process\.js$/)])
  const inherited = ofProcess(node, 'environ').split('\0')
  expect(variables?.filter((one) => !inherited.includes(one) && !/^(?:NODE_CHANNEL_|SQLITE_USE_URI=1$)/.test(one))).toEqual([])
  expect([(await imported).code, isRunning(child)]).toEqual([0, false])
  expect((await machine.done(['search', 'walnuts'])).stdout).toContain('walnuts')
})

it('fails only its own import when it is killed', slow, async (context) => {
  const { child, imported, importAll } = await pausedImport(context)
  process.kill(child, 'SIGKILL')
  expect([(await imported).code, (await importAll()).code]).toEqual([1, 0])
})

it('ends when its node is killed, which resumes the import at its next start', slow, async (context) => {
  const { machine, serving, child } = await pausedImport(context)
  await serving.kill()
  process.kill(child, 'SIGCONT')
  await expect.poll(() => isRunning(child), longPoll).toBe(false)
  await machine.serve()
  await expect.poll(async () => (await machine.vivim(['search', 'walnuts'])).stdout, longPoll).toContain('walnuts')
})
