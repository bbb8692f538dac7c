/**
 * Runs `COUNT` schedules from the seed `FIRST`, and continues after a failure: `node run.ts FIRST COUNT KIND`.
 * KIND is one of `KINDS`. Without a kind, half of the schedules are visits.
 * It uses a process for each core, or `DELIVERY_PROCESSES`.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import type { Job, Result } from './run.child.ts'

/** Preparing the stores and warming up the compiler costs each process about as much as this many schedules. */
const LEAST_PER_PROCESS = 20
/** Each start of a node allocates much and makes new closures. These options trade memory for fewer collections and page faults. */
const V8_OPTIONS = [
  '--min-semi-space-size=32',
  '--initial-old-space-size=1000',
  '--no-flush-bytecode',
  '--single-threaded-gc',
  '--no-turbofan',
]
const MALLOC_OPTIONS = {
  MALLOC_TOP_PAD_: String(64 << 20),
  MALLOC_MMAP_THRESHOLD_: String(16 << 20),
  GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1',
}

const [first = 1, count = 100] = process.argv.slice(2, 4).map(Number)
const MIX = ['chats', 'visits', 'posts', 'visits'] as const
const KINDS = [
  'visits',
  'anonymous',
  'rhythms',
  'newcomers',
  'posts',
  'chats',
  'life',
  'preferred',
  'secrecy',
  'readers',
] as const
const kind = KINDS.find((name) => name === process.argv[4])
if (![first, count].every(Number.isSafeInteger) || (process.argv[4] && !kind)) {
  console.error(`Usage: node run.ts FIRST COUNT [${KINDS.join('|')}]`)
  process.exit(2)
}
const cores = Number(process.env['DELIVERY_PROCESSES'] ?? availableParallelism())
const total = { started: 0, done: 0, failures: 0, crashes: 0, seconds: 0 }
const byRounds: Record<number, number> = {}

function report({ failure, crashes, rounds, seconds, megabytes }: Result): void {
  if (failure) console.log(failure)
  total.failures += failure ? 1 : 0
  if (rounds) byRounds[rounds] = (byRounds[rounds] ?? 0) + 1
  total.crashes += crashes
  total.seconds += seconds
  if (++total.done % 10 > 0 && total.done < count) return
  const used = `${Math.round(total.seconds)} s of CPU, ${megabytes} MB`
  console.log(`${total.done} of ${count} schedules: ${total.failures} failed, ${total.crashes} crashes, ${used}`)
}

async function runProcess(): Promise<void> {
  const child = fork(new URL('run.child.ts', import.meta.url), {
    execArgv: [...process.execArgv, ...V8_OPTIONS],
    env: { ...MALLOC_OPTIONS, ...process.env },
  })
  child.on('message', (result: Result | 'ready') => {
    if (result !== 'ready') report(result)
    if (total.started === count) return child.disconnect()
    const seed = first + total.started++
    child.send({ seed, kind: kind ?? MIX[seed % MIX.length] ?? 'visits' } satisfies Job)
  })
  await once(child, 'exit')
}

await Promise.all(Array.from({ length: Math.min(cores, Math.ceil(count / LEAST_PER_PROCESS)) }, runProcess))
for (const [rounds, schedules] of Object.entries(byRounds)) console.log(`${schedules} schedules of visits took ${rounds} rounds.`)
if (total.done < count) console.log(`A process ended early, so only ${total.done} of ${count} schedules ran.`)
process.exitCode = total.failures === 0 && total.done === count ? 0 : 1
