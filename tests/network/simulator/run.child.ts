/** Runs the schedules that `run.ts` sends, one at a time. */

import { on } from 'node:events'
import { runReadersSchedule } from '../../readers/schedule.ts'
import { prepareReaders } from '../../readers/world.ts'
import { runChatSchedule } from './chat-schedule.ts'
import { prepareComputers } from './computer-world.ts'
import { runLifeSchedule } from './life-schedule.ts'
import { prepareLife } from './life-world.ts'
import { runPreferredSchedule } from './preferred-schedule.ts'
import { prepareNewcomer, runRhythmSchedule } from './rhythm-schedule.ts'
import { runSchedule } from './schedule.ts'
import { runSecrecySchedule } from './secrecy-schedule.ts'
import { takeShortcuts } from './shortcuts.ts'
import { runVisitSchedule } from './visit-schedule.ts'
import { prepare, prepareApart, prepareChats } from './world.ts'

const kinds = {
  visits: [prepareApart, runVisitSchedule],
  anonymous: [() => prepareApart({ anonymous: true }), runVisitSchedule],
  rhythms: [prepareApart, runRhythmSchedule],
  newcomers: [prepareNewcomer, runRhythmSchedule],
  posts: [prepare, runSchedule],
  chats: [prepareChats, runChatSchedule],
  life: [prepareLife, runLifeSchedule],
  preferred: [prepareComputers, runPreferredSchedule],
  secrecy: [prepareComputers, runSecrecySchedule],
  readers: [prepareReaders, runReadersSchedule],
} as const

export interface Job {
  seed: number
  kind: keyof typeof kinds
}
export interface Result {
  failure?: string
  crashes: number
  /** How many rounds of visits it took until nothing was missing. */
  rounds?: number
  /** CPU time. */
  seconds: number
  megabytes: number
}

takeShortcuts()
using stores = new DisposableStack()
const prepared: Partial<Record<Job['kind'], Disposable>> = {}

async function run({ seed, kind }: Job): Promise<Pick<Result, 'crashes' | 'rounds'>> {
  const [prepareKind, runKind] = kinds[kind]
  prepared[kind] ??= stores.use(await prepareKind())
  const result = await runKind(prepared[kind] as never, seed)
  return typeof result === 'number' ? { crashes: result } : result
}

process.send?.('ready')
for await (const [job] of on(process, 'message', { close: ['disconnect'] })) {
  const before = process.cpuUsage()
  const outcome = await run(job).catch((error: Error) => ({ crashes: 0, failure: `${error.message}\n  ${error.cause}` }))
  const { user, system } = process.cpuUsage(before)
  const megabytes = Math.round(process.memoryUsage.rss() / 1e6)
  if (process.connected) process.send?.({ ...outcome, megabytes, seconds: (user + system) / 1e6 } satisfies Result)
}
