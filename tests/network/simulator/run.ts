/**
 * Runs `COUNT` schedules from the seed `FIRST`, and continues after a failure: `node run.ts FIRST COUNT [visits|posts|chats]`.
 * Without a kind, half of them are visits. It uses a process for each core, or `DELIVERY_PROCESSES`.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import type { Job, Result } from './run.child.ts'

/** Preparing the stores and warming up the compiler costs each process about as much as this many schedules. */
const LEAST_PER_PROCESS = 20
const V8_OPTIONS = ['--min-semi-space-size=32', '--no-flush-bytecode', '--single-threaded-gc']

const [first = 1, count = 100] = process.argv.slice(2, 4).map(Number)
const MIX = ['chats', 'visits', 'posts', 'visits'] as const
const kind = MIX.find((name) => name === process.argv[4])
const cores = Number(process.env['DELIVERY_PROCESSES'] ?? availableParallelism())
const total = { started: 0, done: 0, failures: 0, crashes: 0, seconds: 0 }

function report({ failure, crashes, seconds, megabytes }: Result): void {
  if (failure) console.log(failure)
  total.failures += failure ? 1 : 0
  total.crashes += crashes
  total.seconds += seconds
  if (++total.done % 10 > 0 && total.done < count) return
  const used = `${Math.round(total.seconds)} s of CPU, ${megabytes} MB`
  console.log(`${total.done} of ${count} schedules: ${total.failures} failed, ${total.crashes} crashes, ${used}`)
}

async function runProcess(): Promise<void> {
  const child = fork(new URL('run.child.ts', import.meta.url), { execArgv: [...process.execArgv, ...V8_OPTIONS] })
  child.on('message', (result: Result | 'ready') => {
    if (result !== 'ready') report(result)
    if (total.started === count) return child.disconnect()
    const seed = first + total.started++
    child.send({ seed, kind: kind ?? MIX[seed % MIX.length] ?? 'visits' } satisfies Job)
  })
  await once(child, 'exit')
}

await Promise.all(Array.from({ length: Math.min(cores, Math.ceil(count / LEAST_PER_PROCESS)) }, runProcess))
if (total.done < count) console.log(`A process ended early, so only ${total.done} of ${count} schedules ran.`)
process.exitCode = total.failures === 0 && total.done === count ? 0 : 1
