/** Writes history as a new session file of an agent program. It starts nothing and never replaces a file. */
import { existsSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Continuation, ContinuingProgram } from '../../contract/api/library/agents.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { loadOpencodeReader } from '../../library/imports/index.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import { changeFolder, inSequence, shellWord } from '../../util/shell.ts'
import type { AgentHost } from '../host.ts'
import { claudeProjectOf } from './last-session.ts'

export interface SessionDeps {
  host: AgentHost
  /** The folder in which the session continues. */
  folder: string
  now: number
  random: RandomBytes
}
interface Session {
  id: string
  path: string
  content: string
  resume: string[]
}
type Writer = (history: Continuation, deps: SessionDeps) => Session

const uuid = (random: RandomBytes): string =>
  random(16)
    .toHex()
    .replace(/^(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-')
const jsonLines = (lines: readonly object[]): string => lines.map((line) => `${JSON.stringify(line)}\n`).join('')

const codex: Writer = ({ turns }, { host, folder, now, random }) => {
  const id = uuid(random)
  const timestamp = new Date(now).toISOString()
  const meta = { id, timestamp, cwd: folder, originator: 'vivim', cli_version: host.version, source: 'cli' }
  // The model reads the items, and Codex's screen shows the events.
  const lines = turns.flatMap(({ role, text }) => [
    {
      timestamp,
      type: 'response_item',
      payload: { type: 'message', role, content: [{ type: role === 'user' ? 'input_text' : 'output_text', text }] },
    },
    { timestamp, type: 'event_msg', payload: { type: role === 'user' ? 'user_message' : 'agent_message', message: text } },
  ])
  const name = `rollout-${timestamp.slice(0, 19).replaceAll(':', '-')}-${id}.jsonl`
  return {
    id,
    path: join(host.agentFolders.codex, 'sessions', ...timestamp.slice(0, 10).split('-'), name),
    content: jsonLines([{ timestamp, type: 'session_meta', payload: meta }, ...lines]),
    resume: [`codex resume ${id}`],
  }
}

const claudeCode: Writer = ({ turns }, { host, folder, now, random }) => {
  const id = uuid(random)
  const ids = turns.map(() => uuid(random))
  const lines = turns.map(({ role, text }, at) => ({
    type: role,
    uuid: ids[at],
    parentUuid: ids[at - 1] ?? null,
    sessionId: id,
    timestamp: new Date(now - turns.length + at).toISOString(),
    cwd: folder,
    isSidechain: false,
    userType: 'external',
    message:
      role === 'user'
        ? { role, content: text }
        : {
            id: `msg_${random(12).toHex()}`,
            type: 'message',
            role,
            content: [{ type: 'text', text }],
            stop_reason: 'end_turn',
            usage: { input_tokens: 0, output_tokens: 0 },
          },
  }))
  return {
    id,
    path: join(claudeProjectOf(host, folder), `${id}.jsonl`),
    content: jsonLines(lines),
    resume: [`claude --resume ${id}`],
  }
}

/** opencode orders by id, which starts with the low 48 bits of the time × 4096 plus a counter. */
const opencodeId = (prefix: string, time: number, random: RandomBytes): string =>
  `${prefix}_${BigInt.asUintN(48, BigInt(time) * 4096n)
    .toString(16)
    .padStart(12, '0')}${random(7).toHex()}`
const tokens = { input: 0, output: 0, reasoning: 0, cache: { read: 0, write: 0 } }

/** opencode keeps sessions in its own database, so it gets a file to import. */
function opencodeFile(id: string, session: object, importCommand: string, host: AgentHost): Session {
  const path = join(host.agentFolders.opencodeData, 'vivim', `${id}.json`)
  const resume = [`${importCommand} ${shellWord(path, host.platform)}`, `opencode --session ${id}`]
  return { id, path, content: JSON.stringify(session), resume }
}

const opencode: Writer = ({ turns, title }, { host, folder, now, random }) => {
  const id = opencodeId('ses', now, random)
  const messages = turns.map(({ role, text }, at) => {
    const created = now - turns.length + at
    const message = { id: opencodeId('msg', created, random), type: role }
    if (role === 'user') return { ...message, time: { created }, text }
    const answer = { agent: 'build', model: { providerID: 'vivim', id: 'earlier' }, finish: 'stop' }
    return { ...message, ...answer, time: { created, completed: created }, content: [{ type: 'text', text }] }
  })
  const info = {
    id,
    projectID: 'global',
    location: { directory: folder },
    title: title || 'Continued conversation',
    cost: 0,
    tokens,
    time: { created: now, updated: now },
  }
  return opencodeFile(id, { info, messages }, 'opencode session import', host)
}

const opencodeOne: Writer = ({ turns, title }, { host, folder, now, random }) => {
  const idAt = (prefix: string, time: number): string => opencodeId(prefix, time, random)
  const sessionID = idAt('ses', now)
  const model = { providerID: 'vivim', modelID: 'earlier' }
  let parentID = ''
  const messages = turns.map(({ role, text }, at) => {
    const created = now - turns.length + at
    const id = idAt('msg', created)
    if (role === 'user') parentID = id
    const own =
      role === 'user'
        ? { time: { created }, model }
        : {
            time: { created, completed: created },
            ...model,
            parentID,
            mode: 'build',
            path: { cwd: folder, root: folder },
            cost: 0,
            tokens,
            finish: 'stop',
          }
    return {
      info: { id, sessionID, role, agent: 'build', ...own },
      parts: [{ id: idAt('prt', created), sessionID, messageID: id, type: 'text', text }],
    }
  })
  const info = {
    id: sessionID,
    slug: 'vivim',
    projectID: 'global',
    directory: folder,
    title: title || 'Continued conversation',
    version: host.version,
    time: { created: now, updated: now },
  }
  return opencodeFile(sessionID, { info, messages }, 'opencode import', host)
}

/** Both versions have the same command, so their database tells them apart. Without one, it is the default download, version 2. */
async function usesOpencodeOne({ agentFolders }: AgentHost): Promise<boolean> {
  const path = join(agentFolders.opencodeData, 'opencode.db')
  if (!existsSync(path)) return false
  const { isOfVersionOne } = await loadOpencodeReader()
  return (await isOfVersionOne(path).catch(ignoreErrors('import-damaged', 'database-locked'))) ?? false
}

const writers: Readonly<Record<ContinuingProgram, Writer>> = { codex, opencode, 'claude-code': claudeCode }

export async function writeSession(program: ContinuingProgram, history: Continuation, deps: SessionDeps) {
  const write = program === 'opencode' && (await usesOpencodeOne(deps.host)) ? opencodeOne : writers[program]
  const { id, path, content, resume } = write(history, deps)
  await mkdir(dirname(path), { recursive: true, mode: 0o700 })
  await writeFile(path, content, { flag: 'wx', mode: 0o600 })
  const command = inSequence([changeFolder(deps.folder, deps.host.platform), ...resume], deps.host.platform)
  return { id, path, command, budget: history.budget, omitted: history.omitted }
}
