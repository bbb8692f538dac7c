/** Runs the schedules that `run.ts` sends, one at a time. */
import { on } from 'node:events'
import { runChatSchedule } from './chat-schedule.ts'
import { reuseKeyAgreements } from './reuse-key-agreements.ts'
import { runSchedule } from './schedule.ts'
import { type Prepared, prepare, prepareChats } from './world.ts'

export interface Job {
  seed: number
  isChat: boolean
}
export interface Result {
  failure?: string
  crashes: number
  /** CPU time. */
  seconds: number
  megabytes: number
}

reuseKeyAgreements()
using stores = new DisposableStack()
let posts: Prepared | undefined
let chats: Prepared | undefined

async function run({ seed, isChat }: Job): Promise<number> {
  if (isChat) {
    chats ??= stores.use(await prepareChats())
    return await runChatSchedule(chats, seed)
  }
  posts ??= stores.use(await prepare())
  return await runSchedule(posts, seed)
}

process.send?.('ready')
for await (const [job] of on(process, 'message', { close: ['disconnect'] })) {
  const before = process.cpuUsage()
  const outcome = await run(job).then(
    (crashes) => ({ crashes }),
    (error: Error) => ({ crashes: 0, failure: `${error.message}\n  ${error.cause}` }),
  )
  const { user, system } = process.cpuUsage(before)
  const megabytes = Math.round(process.memoryUsage.rss() / 1e6)
  if (process.connected) process.send?.({ ...outcome, megabytes, seconds: (user + system) / 1e6 } satisfies Result)
}
