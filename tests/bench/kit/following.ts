/** Measures any program that follows agents' sessions, from Linux's accounts of its processes. */
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { appendFileSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { attempt } from '../../../node-core/contract/attempt.ts'
import { median } from './figures.ts'
import { memoryOf } from './served.ts'

export interface Follower {
  pid: number
  finds(word: string): Promise<boolean>
  /** Searches with the program's command. */
  search(word: string): Promise<{ cpu: number }>
}
/** An entry of the generator's `truth.json`. */
export interface Session {
  id: string
  agent: string
  cwd: string
  file: string
  bytes: number
  lastUuid: string
}

/** Long enough for both programs to store a turn and tidy up. */
const TURN_MS = 6000
const GIVE_UP_MS = 150_000

const statOf = (pid: number): string[] => readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? []
const childrenOf = (pid: number): number[] =>
  readdirSync('/proc')
    .map(Number)
    .filter((other) => other && attempt(() => statOf(other)[1]) === String(pid))

/** CPU seconds of a process and all its children, or of its ended children alone. A long session's importer stays between turns. */
export function cpuOf(pid: number, only?: 'children'): number {
  const ticks = statOf(pid)
    .slice(only ? 13 : 11, 15)
    .reduce((sum, field) => sum + Number(field), 0)
  return (only ? [] : childrenOf(pid)).reduce((sum, child) => sum + (attempt(() => cpuOf(child)) ?? 0), ticks / 100)
}

/** Bytes of a process and its running children. Each counts the pages that they share. */
export const residentWithChildren = (pid: number): number =>
  [pid, ...childrenOf(pid)].reduce((sum, one) => sum + (attempt(() => memoryOf(one).resident) || 0), 0)

export const diskBytes = (folder: string): number =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).reduce(
    (sum, path) => sum + statSync(join(folder, path)).blocks * 512,
    0,
  )

/** No other child of this process may end meanwhile. */
export async function runCommand(
  program: string,
  args: string[],
  env: NodeJS.ProcessEnv,
): Promise<{ cpu: number; peak: number }> {
  const before = cpuOf(process.pid, 'children')
  const child = spawn(program, args, { env, stdio: ['ignore', 'ignore', 'pipe'] })
  let peak = 0
  using _sampling = setInterval(() => {
    peak = attempt(() => memoryOf(child.pid ?? 0).most) || peak
  }, 50)
  const [log, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')])
  if (code !== 0) throw new Error(`${args.join(' ')} ended with ${code}:\n${log}`)
  return { cpu: cpuOf(process.pid, 'children') - before, peak }
}

/** Waits for work in the background, such as merging an index. */
export async function untilQuiet(pid: number): Promise<void> {
  for (let before = -1; cpuOf(pid) - before > 0.1; await setTimeout(3200)) before = cpuOf(pid)
}

/** Appends a prompt, a tool call and an answer to a Claude Code session. Returns a word that only the answer has. */
function addTurn(session: Session): string {
  const id = randomUUID().replaceAll('-', '')
  const answer = (block: object) => ({
    type: 'assistant',
    message: { id: randomUUID(), role: 'assistant', model: 'claude-opus-4-6', content: [block] },
  })
  const lines = [
    { type: 'user', message: { role: 'user', content: 'Run the tests again' } },
    answer({ type: 'tool_use', id, name: 'Bash', input: { command: 'npm test' } }),
    { type: 'progress', data: { type: 'bash_progress' } },
    {
      type: 'user',
      message: { role: 'user', content: [{ type: 'tool_result', tool_use_id: id, content: 'test passed\n'.repeat(100) }] },
    },
    answer({ type: 'text', text: `They pass in run${id}` }),
  ].map((line) => {
    const { lastUuid: parentUuid, cwd, id: sessionId } = session
    session.lastUuid = randomUUID()
    return `${JSON.stringify({ parentUuid, cwd, sessionId, ...line, uuid: session.lastUuid, timestamp: new Date() })}\n`
  })
  appendFileSync(session.file, lines.join(''))
  return `run${id}`
}

async function secondsUntilFound({ finds }: Follower, word: string, since = performance.now()): Promise<number> {
  while (!(await finds(word))) {
    if (performance.now() - since > GIVE_UP_MS) throw new Error('A turn was never found.')
    await setTimeout(200)
  }
  return (performance.now() - since) / 1000
}

/** The CPU seconds of each turn. The search that confirms it is counted only if it came too early. */
export async function turnCosts(follower: Follower, session: Session, turns: number): Promise<number[]> {
  const costs: number[] = []
  while (costs.length < turns) {
    const before = cpuOf(follower.pid)
    const word = addTurn(session)
    await setTimeout(TURN_MS)
    let after = cpuOf(follower.pid)
    if (!(await follower.finds(word))) {
      await secondsUntilFound(follower, word)
      after = cpuOf(follower.pid)
    }
    costs.push(after - before)
  }
  return costs
}

/** The longest wait in seconds from a turn to finding it, while a turn is added every second. */
export async function busyDelay(follower: Follower, session: Session, turns: number): Promise<number> {
  const added: { word: string; at: number }[] = []
  using _writing = setInterval(() => added.push({ word: addTurn(session), at: performance.now() }), 1000)
  const waits: number[] = []
  while (waits.length < turns) {
    const next = added[waits.length]
    if (next) waits.push(await secondsUntilFound(follower, next.word, next.at))
    else await setTimeout(100)
  }
  return Math.max(...waits)
}

/** The CPU seconds of the command and the server together. */
export async function searchCost({ pid, search }: Follower): Promise<number> {
  const costs: number[] = []
  for (const word of ['zebra', 'walrus', 'heron', 'refund', 'coupon', 'warehouse', 'rounding', 'ledger', 'payment']) {
    const before = cpuOf(pid)
    costs.push((await search(word)).cpu + cpuOf(pid) - before)
  }
  return median(costs)
}
