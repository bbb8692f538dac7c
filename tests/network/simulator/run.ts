/**
 * Runs `COUNT` schedules from the seed `FIRST`, and continues after a failure: `node run.ts FIRST COUNT [posts|chats]`. Without a
 * kind, even seeds are chats.
 */
import { runChatSchedule } from './chat-schedule.ts'
import { reuseKeyAgreements } from './reuse-key-agreements.ts'
import { runSchedule } from './schedule.ts'
import { prepare, prepareChats } from './world.ts'

reuseKeyAgreements()
const [first = 1, count = 100] = process.argv.slice(2, 4).map(Number)
const kind = process.argv[4]
using posts = kind === 'chats' ? undefined : await prepare()
using chats = kind === 'posts' ? undefined : await prepareChats()
let [failures, crashes] = [0, 0]
for (let done = 1; done <= count; done++) {
  try {
    const seed = first + done - 1
    if (chats && (!posts || seed % 2 === 0)) crashes += await runChatSchedule(chats, seed)
    else if (posts) crashes += await runSchedule(posts, seed)
  } catch (error) {
    failures++
    console.log(error instanceof Error ? `${error.message}\n  ${error.cause}` : error)
  }
  if (done % 10 > 0 && done < count) continue
  const { user, system } = process.cpuUsage()
  const seconds = Math.round((user + system) / 1e6)
  const used = `${seconds} s of CPU, ${Math.round(process.memoryUsage.rss() / 1e6)} MB`
  console.log(`Seeds ${first} to ${first + done - 1}: ${failures} failed, ${crashes} crashes, ${used}`)
}
process.exitCode = failures > 0 ? 1 : 0
