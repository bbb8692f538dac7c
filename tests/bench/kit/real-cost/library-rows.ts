/** The cost of the user's own sessions: an agent's search, and importing them. */
import { cpSync, globSync, rmSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { CREDENTIAL_RULES } from '../../../../node-core/text/found-credentials.ts'
import { runFolder } from '../exports.ts'
import { median, say } from '../figures.ts'
import { importInto } from '../importing.ts'
import { spread } from '../real-sessions.ts'
import { program } from '../served.ts'
import { afterIdleWork, quiet } from '../stored.ts'
import { cpuMs, kept, type Measure, type RealNode, start } from './nodes.ts'

const QUERIES = 15
const IMPORTED_SESSIONS = 40

/** Smallest first. */
export const sessionFiles = (folder: string): string[] =>
  globSync(join(folder, '**/*.{jsonl,json,md}')).sort((a, b) => statSync(a).size - statSync(b).size)

/** The medians of two measurements that take turns. */
export async function inTurns(rounds: number, sides: Record<'ours' | 'against', () => Promise<number>>) {
  const all = { ours: [] as number[], against: [] as number[] }
  for (let round = 0; round < rounds; round++)
    for (const side of round % 2 ? (['against', 'ours'] as const) : (['ours', 'against'] as const))
      all[side].push(Math.round(await sides[side]()))
  say(JSON.stringify(all))
  return { ours: median(all.ours), against: median(all.against) }
}

export const agentSearch: Measure = async ({ sessions, rounds }) => {
  const folder = await kept('library', [sessions, program, CREDENTIAL_RULES], async (empty) => {
    await using node = await start(empty)
    say(`The import took ${Math.round(await cpuMs(node, () => importInto(node, sessions)))} ms of CPU.`)
    // The node scans ahead only once an assistant has called.
    await node.call('assistant.call', { name: 'bench', tool: 'list_conversations', input: { limit: 1 } })
    say(`The idle work took ${Math.round(await cpuMs(node, () => afterIdleWork(node)))} ms of CPU.`)
  })
  /** A question is the first words of a session's title. */
  async function meanOf(search: (node: RealNode, query: string) => Promise<unknown>): Promise<number> {
    await using node = await start(folder)
    const { items } = await node.call('conversations.list', { limit: 200 })
    const words = items.map(({ title }) => title?.match(/\b[a-z]{3,}\b/gi)?.slice(0, 5) ?? []).filter(({ length }) => length > 2)
    const queries = spread([...new Set(words.map((some) => some.join(' ')))], QUERIES)
    await quiet(node)
    const total = await cpuMs(node, async () => {
      for (const query of queries) await search(node, query)
    })
    return total / queries.length
  }
  const figures = await inTurns(rounds, {
    ours: () => meanOf((node, query) => node.call('assistant.call', { name: 'bench', tool: 'search', input: { query } })),
    against: () =>
      meanOf((node, q) => node.call('search.find', { q, prefix: false, nearest: true, perConversation: true, limit: 5 })),
  })
  return [{ work: 'An agent’s search after a restart, against the API’s', unit: 'CPU ms', ...figures, target: 3 }]
}

export const importing: Measure = async ({ sessions, rounds, release }) => {
  const files = await kept('files', [sessions], async (empty) => {
    for (const [at, file] of spread(sessionFiles(sessions), IMPORTED_SESSIONS).entries())
      cpSync(file, join(empty, 'sessions', `${at}`, basename(file)))
  })
  async function costIn(built: string): Promise<number> {
    using cleanup = new DisposableStack()
    await using node = await start(
      cleanup.adopt(await runFolder('import'), (path) => rmSync(path, { recursive: true })),
      built,
    )
    await quiet(node)
    return await cpuMs(node, () => importInto(node, join(files, 'sessions')))
  }
  const figures = await inTurns(rounds, { ours: () => costIn(program), against: async () => costIn(await release()) })
  return [{ work: 'Importing sessions, against 0.6.0', unit: 'CPU ms', ...figures, target: 1.05 }]
}
