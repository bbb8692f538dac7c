/**
 * What every read of the API, the common writes, the everyday commands and the MCP tools cost, on an account with `--size` chats and
 * on one ten times as large. A cost is the CPU time of the node's threads until they are quiet, plus that of a command's own process.
 * It is the median of `--rounds` rounds after a first one. Each round also writes, so a cache that any write empties does not help.
 * The two accounts take turns at each call, because a machine's speed drifts over minutes.
 * A call that the account has no data for is listed under `notMeasured`. Linux only.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { attempt } from '../../node-core/contract/attempt.ts'
import { type Account, generateAccount } from './kit/every-cost/account.ts'
import { type Call, ownerCalls, toolCalls } from './kit/every-cost/calls.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { afterIdleWork, quiet } from './kit/stored.ts'

const MAX_GROWTH = 3
/** Only calls that cost at least this much are judged. Below it, growth is mostly noise. */
const JUDGED_FROM_MS = 10
const QUIET = { stepMs: 10, usedMs: 0.5, steps: 300 }
const { size, seed, rounds } = readOptions({ size: 500, seed: 7, rounds: 5 })

/** By thread, in milliseconds. The total of a process counts only in steps of 10 ms. */
const threadTimes = (pid: number): Map<string, number> =>
  new Map(
    readdirSync(`/proc/${pid}/task`).map((thread) => [
      thread,
      Number(attempt(() => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1').split(' ')[0]) ?? 0) / 1e6,
    ]),
  )
const usedBetween = (before: Map<string, number>, after: Map<string, number>): number =>
  [...after].reduce((sum, [thread, ms]) => sum + Math.max(0, ms - (before.get(thread) ?? 0)), 0)

function endedCommandsMs(): number {
  const fields = readFileSync('/proc/self/stat', 'latin1').split(') ')[1].split(' ')
  return (Number(fields[13]) + Number(fields[14])) * 10
}

async function costOf(pid: number, work: () => Promise<unknown>): Promise<number> {
  const [start, commands] = [threadTimes(pid), endedCommandsMs()]
  await work()
  let now = threadTimes(pid)
  for (let step = 0, used = Infinity; used > QUIET.usedMs && step < QUIET.steps; step++) {
    const before = now
    await setTimeout(QUIET.stepMs)
    now = threadTimes(pid)
    used = usedBetween(before, now)
  }
  return usedBetween(start, now) + endedCommandsMs() - commands
}

const notMeasured = new Map<string, string>()

await using cleanup = new AsyncDisposableStack()
const accounts = [await generateAccount(cleanup, size, seed), await generateAccount(cleanup, 10 * size, seed)]
/** For each account, each call's cost in each round. */
const [usual, larger] = accounts.map(() => new Map<string, number[]>())

async function measure(callsOf: (account: Account) => Call[], afterFirstRound: typeof quiet): Promise<void> {
  const sides = [usual, larger].map((costs, at) => ({ costs, pid: accounts[at].pid, calls: callsOf(accounts[at]) }))
  for (let round = 0; round <= rounds; round++) {
    for (const [at, { name }] of sides[0].calls.entries())
      for (const { costs, pid, calls } of notMeasured.has(name) ? [] : sides)
        await costOf(pid, () => calls[at].run(round)).then(
          (ms) => costs.set(name, [...(costs.get(name) ?? []), ms]),
          (error: Error) => notMeasured.set(name, error.message.slice(0, 100)),
        )
    say(`Round ${round}`)
    await Promise.all(accounts.map(round === 0 ? afterFirstRound : quiet))
  }
}

await Promise.all(accounts.map(quiet))
await measure(ownerCalls, quiet)
// The tools come last: once it has an assistant, an idle node scans the library for credentials.
await measure(toolCalls, afterIdleWork)

const rows = [...larger.keys()]
  .filter((name) => !notMeasured.has(name))
  .map((name) => {
    const both = [usual, larger].map((costs) => costs.get(name) ?? [])
    const [small, large] = both.map(([, ...later]) => rounded(median(later)))
    return { name, small, large, growth: rounded(large / Math.max(small, 0.1)), firstCall: both.map(([first]) => rounded(first)) }
  })
  .sort((a, b) => b.growth - a.growth)
const judged = rows.filter(({ large }) => large >= JUDGED_FROM_MS)
const [worst] = judged
printFigures({
  name: 'every-cost',
  size,
  unit: `ms of CPU for ${worst.name}, which grows most; the limit is the same on the smaller account`,
  ours: worst.large,
  limit: worst.small,
  target: `≤ ${MAX_GROWTH}× for every call of ${JUDGED_FROM_MS} ms or more`,
  ok: worst.growth <= MAX_GROWTH,
  details: { judged, cheap: rows.filter((row) => !judged.includes(row)), notMeasured: Object.fromEntries(notMeasured) },
})
