/** Runs `COUNT` schedules from the seed `FIRST`, and continues after a failure: `node run.ts FIRST COUNT`. */
import { runSchedule } from './schedule.ts'
import { prepare } from './world.ts'

const [first = 1, count = 100] = process.argv.slice(2).map(Number)
using prepared = await prepare()
let [failures, crashes] = [0, 0]
for (let done = 1; done <= count; done++) {
  try {
    crashes += await runSchedule(prepared, first + done - 1)
  } catch (error) {
    failures++
    console.log(error instanceof Error ? `${error.message}\n  ${error.cause}` : error)
  }
  if (done % 10 > 0 && done < count) continue
  const { user, system } = process.cpuUsage()
  const seconds = Math.round((user + system) / 1e6)
  console.log(`Seeds ${first} to ${first + done - 1}: ${failures} failed, ${crashes} crashes, ${seconds} s of CPU`)
}
process.exitCode = failures > 0 ? 1 : 0
