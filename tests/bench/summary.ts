/**
 * What a summary costs and tells. By default: the CPU for a turn added to the longest session of a history of `--size` megabytes, with and without
 * reading the session's work afterwards, against 0.5.0. Linux only.
 * With `--sessions FOLDER --repository GIT_DIR`: `blame` on real sessions, and outcomes and fixes to be labelled.
 * The repository's commits must name their sessions, as those of `entireio/cli` do.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs'
import { basename, join } from 'node:path'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { releasedMachine } from '../kit/nodes/released-node.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { writeHistory } from '../kit/services/agent-history.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { cpuOf, type Session, turnCosts, untilQuiet } from './kit/following.ts'
import { readOptions } from './kit/options.ts'
import { commitLines, readSession, spread } from './kit/real-sessions.ts'

const targets = { turn: 1.1, right: 0.9, wrong: 0.03 }
const { size, seed, rounds, textOf } = readOptions({ size: 500, seed: 1, rounds: 15 }, [], ['sessions', 'repository'])

async function turnCostsOn(machine: Machine) {
  const home = join(machine.folder, 'home')
  writeHistory(home, size, seed)
  const { sessions }: { sessions: Session[] } = JSON.parse(readFileSync(join(home, 'truth.json'), 'utf8'))
  const [long] = sessions
    .filter(({ agent }) => agent === 'claude')
    .sort((a, b) => Math.abs(a.bytes - 30e6) - Math.abs(b.bytes - 30e6))
  if (!long) throw new Error('The history has no session of Claude Code.')
  const folder = join(home, 'watched')
  const session = { ...long, file: join(folder, basename(long.file)) }
  mkdirSync(folder)
  renameSync(long.file, session.file)
  const { pid = 0 } = (await machine.serve()).child
  const { call } = socketClient(socketOf(machine), undefined)
  await machine.done(['import', folder])
  await machine.done(['watch', 'add', folder])
  const conversation = (await call('conversations.list', {})).items[0]?.id as ConversationId
  const finds = async (q: string) => (await call('search.find', { q, prefix: false })).total > 0
  const costs = { turn: [] as number[], withReading: [] as number[] }
  await untilQuiet(pid)
  for (let round = 0; round <= rounds; round++) {
    const [turn = Number.NaN] = await turnCosts({ pid, finds, search: async () => ({ cpu: 0 }) }, session, 1)
    const before = cpuOf(pid)
    await call('conversations.work', { conversation })
    // The first round starts a thread, and reads the whole session.
    if (round === 0) continue
    costs.turn.push(turn)
    costs.withReading.push(turn + cpuOf(pid) - before)
  }
  return {
    megabytes: rounded(long.bytes / 1e6),
    turn: rounded(median(costs.turn)),
    withReading: rounded(median(costs.withReading)),
  }
}

async function measureCost(): Promise<void> {
  await using current = await newMachine()
  await using released = await releasedMachine()
  const [ours, theirs] = await Promise.all([turnCostsOn(current), turnCostsOn(released)])
  const ok = ours.turn <= targets.turn * theirs.turn && ours.withReading <= targets.turn * theirs.withReading
  const target = `at most ${targets.turn} times 0.5.0’s`
  printFigures({
    name: 'summary',
    size,
    ours: ours.turn,
    limit: theirs.turn,
    unit: 'CPU seconds',
    target,
    ok,
    details: { ours, theirs },
  })
}

async function measureQuality(folder: string, repository: string): Promise<void> {
  await using machine = await newMachine()
  await machine.serve()
  const { call } = socketClient(socketOf(machine), undefined)
  say('Importing …')
  await machine.done(['import', folder])
  const files = new Map(readdirSync(folder).map((name) => [basename(name, '.jsonl'), readSession(join(folder, name))]))
  const keys = new Map<ConversationId, string>()
  for (
    let page = await call('conversations.list', { limit: 200 });
    ;
    page = await call('conversations.list', { cursor: page.next })
  ) {
    for (const { id } of page.items) keys.set(id, (await call('conversations.get', { conversation: id })).key)
    if (!page.next) break
  }
  // The sessions ran in the clones of several people.
  const { id: project } = await call('projects.create', { name: 'All' })
  await call('projects.move', { project, conversations: [...keys.keys()] })

  const outcomes = []
  for (const conversation of spread([...keys.keys()], 60)) {
    const { outcome, files: changed, commits } = await call('conversations.summary', { conversation })
    const { title } = await call('conversations.get', { conversation })
    outcomes.push({
      session: keys.get(conversation),
      title,
      outcome,
      commits: commits.map(({ subject }) => subject),
      turns: (await call('conversations.turns', { conversation })).items.map(({ asked, ended, files }) => ({
        asked,
        ended,
        files: files.length,
      })),
      files: changed.map(({ name, added }) => `${basename(name)} +${added}`),
    })
  }
  const fixes = []
  for (const [session, query] of spread(
    [...files].flatMap(([key, { errors }]) => errors.map((error) => [key, error])),
    30,
  )) {
    const { items } = await call('assistant.call', { name: 'bench', tool: 'search', input: { query } })
    const hit = (items as { conversation: ConversationId; fix?: string }[]).find(
      ({ conversation }) => keys.get(conversation) === session,
    )
    fixes.push({ query, isFound: hit !== undefined, fix: hit?.fix })
  }

  const lines = commitLines(repository)
  const own = lines.filter(({ sessions, text }) => sessions.some((key) => files.get(key)?.written.has(text.replace(/\s+/g, ''))))
  const others = lines.filter(({ sessions }) => !sessions.some((key) => files.has(key)))
  async function shareOf(asked: typeof lines, holds: (first: string | undefined, named: string[]) => boolean): Promise<number> {
    let count = 0
    for (const { sessions, ...line } of asked) {
      let found = await call('projects.blame', { project, ...line })
      while (found.pending > 0) found = await call('projects.blame', { project, ...line })
      if (holds(found.items[0] && keys.get(found.items[0].conversation), sessions)) count++
    }
    return rounded(count / asked.length)
  }
  const right = await shareOf(spread(own, 200), (first, named) => named.includes(first ?? ''))
  const wrong = await shareOf(spread(others, 600), (first) => first !== undefined)
  printFigures({
    name: 'summary',
    size: files.size,
    ours: right,
    limit: null,
    unit: 'share of an agent’s lines whose session is first',
    target: `at least ${targets.right}, and at most ${targets.wrong} of other lines get a session`,
    ok: right >= targets.right && wrong <= targets.wrong,
    details: { wrong, lines: { own: own.length, others: others.length }, outcomes, fixes },
  })
}

const [folder, repository] = [textOf('sessions'), textOf('repository')]
await (folder && repository ? measureQuality(folder, repository) : measureCost())
