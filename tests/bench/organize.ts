/**
 * A library of `--size` tiny chats over three years. Compares the node's CPU time for the overview with that for the list's first
 * page, each after a write. Then compares tagging and deleting a tenth of the chats with the release, which takes one call for
 * each. Those figures include the background work that follows, such as the purge. Linux only.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { Agent, type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { DAY } from '../../node-core/contract/durations.ts'
import { exportOfChats } from '../kit/exports/subjects.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { releasedMachine } from '../kit/nodes/released-node.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { seededChoices, zipfOf } from './kit/chance.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { cpuOf } from './kit/following.ts'
import { readOptions } from './kit/options.ts'
import { afterIdleWork, quiet } from './kit/stored.ts'

const targets = { overview: 2, bulk: 0.2 }
/** As many as the selection bar sends. */
const BATCH = 500
const { size, seed, rounds } = readOptions({ size: 50_000, seed: 7, rounds: 15 })

const rank = zipfOf(20_000, seededChoices(seed))
const words = (count: number): string =>
  Array.from({ length: count }, () => `wo${rank().toString(26)}`.replaceAll(/\d/g, (digit) => 'qrstuvwxyz'.charAt(+digit))).join(
    ' ',
  )
const chats = exportOfChats(
  Array.from({ length: size }, (_, n) => ({
    title: `${words(2)} ${n}`,
    prompts: [words(8)],
    time: Date.UTC(2024, 0) + Math.floor((n / size) * 3 * 365 * DAY),
  })),
)

/** Milliseconds of CPU time of a process's running threads. Unlike `cpuOf`, it resolves a single call. */
const exactCpuOf = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`).reduce(
    (sum, thread) => sum + Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10) / 1e6,
    0,
  )

async function measure(machine: Machine) {
  await using _ = machine
  const pid = (await machine.serve()).child.pid ?? 0
  using cleanup = new DisposableStack()
  const agent = cleanup.adopt(new Agent({ keepAlive: true }), (one) => one.destroy())
  async function call(method: string, path: string, body?: object): Promise<string> {
    const headers = { host: 'localhost', ...(body && { 'content-type': 'application/json' }) }
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request({ agent, socketPath: socketOf(machine), method, path: `/api/v1/${path}`, headers }, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body)),
    )
    const answer = await text(response)
    if ((response.statusCode ?? 500) >= 300) throw new Error(`${path} failed: ${answer}`)
    return answer
  }
  /** Seconds until the last answer, and with the background work. */
  async function costOf(work: () => Promise<unknown>) {
    const before = cpuOf(pid)
    await work()
    const answered = rounded(cpuOf(pid) - before)
    await quiet({ pid })
    return { answered, total: rounded(cpuOf(pid) - before) }
  }

  const file = join(machine.folder, 'conversations.json')
  writeFileSync(file, chats)
  await machine.done(['import', file])
  await afterIdleWork({ pid })
  const all: string[] = []
  for (let cursor: string | null = ''; cursor !== null;) {
    const page: { items: { id: string }[]; next: string | null } = JSON.parse(
      await call('GET', `conversations?limit=200${cursor && `&cursor=${cursor}`}`),
    )
    all.push(...page.items.map(({ id }) => id))
    cursor = page.next
  }
  // A search's results lie all over the library.
  const ids = all.filter((_, at) => at % 10 === 0)
  async function change(many: (some: string[]) => Promise<unknown>, one: (id: string) => Promise<unknown>): Promise<void> {
    if (machine.current) for (let at = 0; at < ids.length; at += BATCH) await many(ids.slice(at, at + BATCH))
    else for (const id of ids) await one(id)
  }

  let writes = 0
  async function readCost(...paths: string[]): Promise<number> {
    const costs: number[] = []
    for (let round = 0; round < rounds; round++) {
      await call('POST', 'tags', { target: all[1], tag: `round ${writes++}` })
      await setTimeout(300)
      const before = exactCpuOf(pid)
      for (const path of paths) await call('GET', path)
      costs.push(exactCpuOf(pid) - before)
    }
    return rounded(median(costs))
  }
  const opening = machine.current && {
    findingSubjects: await costOf(() => call('GET', 'library/subjects?wait=true')),
    listMs: await readCost('conversations?archived=false&limit=60'),
    overviewMs: await readCost('library/months?timeZone=Europe/Madrid', 'library/subjects'),
  }
  const tagging = await costOf(() =>
    change(
      async (conversations) => {
        for (const preview of [true, false]) await call('POST', 'conversation-tags', { conversations, tag: 'old', preview })
      },
      (target) => call('POST', 'tags', { target, tag: 'old' }),
    ),
  )
  const deleting = await costOf(() =>
    change(
      (conversations) => call('POST', 'conversation-deletions', { conversations }),
      (id) => call('DELETE', `conversations/${id}`),
    ),
  )
  const figures = { ...opening, tagging, deleting }
  say(JSON.stringify(figures))
  return figures
}

const [current, released] = [await measure(await newMachine()), await measure(await releasedMachine())]
const ratios = {
  overview: rounded((current.overviewMs ?? Number.NaN) / (current.listMs ?? Number.NaN)),
  tagging: rounded(current.tagging.total / released.tagging.total),
  deleting: rounded(current.deleting.total / released.deleting.total),
}
printFigures({
  name: 'organize',
  size,
  unit: 'seconds of CPU time to delete a tenth of the chats, against the release',
  ours: current.deleting.total,
  limit: released.deleting.total,
  target: `tagging and deleting ≤ ${targets.bulk}×; the overview ≤ ${targets.overview}× the list`,
  ok: ratios.overview <= targets.overview && Math.max(ratios.tagging, ratios.deleting) <= targets.bulk,
  details: { ratios, current, released },
})
