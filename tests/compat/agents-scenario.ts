/** Records a library of agent sessions, tokens with limits and what each could read, and the files that `vivim setup` writes. */
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { Machine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { saveStore } from './scenario.ts'

/** The sessions name their folders, so the recording uses a path that says nothing about the machine. */
const CODE = '/tmp/vivim-compat-code'
/** Setup copies the program and its Node into a folder beside the launcher. */
const INSTALLED_PROGRAM = /^\.local\/lib\/vivim\/[^/]+\//
const clients = ['claude-code', 'codex', 'gemini-cli', 'opencode', 'cursor', 'claude-desktop', 'command']

/** The titles of the conversations that a token can read over MCP. */
export async function readableTitles(
  origin: string,
  token: string,
  conversations: readonly { id: string; title: string | null }[],
): Promise<(string | null)[]> {
  const titles: (string | null)[] = []
  for (const { id, title } of conversations) {
    const params = { name: 'read_conversation', arguments: { conversation: id } }
    const response = await fetch(`${origin}/mcp`, {
      method: 'POST',
      headers: {
        'authorization': `Bearer ${token}`,
        'content-type': 'application/json',
        'accept': 'application/json, text/event-stream',
      },
      body: JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params }),
    })
    if (!((await response.json()) as { result: { isError?: boolean } }).result.isError) titles.push(title)
  }
  return titles.sort()
}

/** Two repositories named `orchard`, and a worktree of the first. */
function makeRepositories(): void {
  const git = (...words: string[]): unknown =>
    execFileSync('git', ['-c', 'user.name=Ada', '-c', 'user.email=ada@example.org', ...words], { cwd: CODE, stdio: 'ignore' })
  mkdirSync(CODE)
  for (const [folder, remote] of [
    ['orchard', 'git@example.org:ada/orchard.git'],
    ['other/orchard', 'https://example.org/bo/orchard.git'],
  ] as const) {
    git('init', '--template=', folder)
    git('-C', folder, 'remote', 'add', 'origin', remote)
    git('-C', folder, 'commit', '--allow-empty', '-m', 'Start')
  }
  git('-C', 'orchard', 'worktree', 'add', '../worktrees/feature-x')
  mkdirSync(join(CODE, 'orchard/docs'))
}

function writeSession(home: string, folder: string, prompt: string): void {
  const [sessionId, cwd] = [randomUUID(), join(CODE, folder)]
  const turns = [
    ['user', prompt],
    ['assistant', [{ type: 'tool_use', id: 'toolu_1', name: 'Bash', input: { command: 'git status' } }]],
    ['user', [{ type: 'tool_result', tool_use_id: 'toolu_1', content: 'nothing to commit' }]],
    ['assistant', [{ type: 'text', text: 'The apples are counted.' }]],
  ] as const
  const lines = turns.map(([type, content], index) => ({
    type,
    uuid: `${sessionId}-${index}`,
    parentUuid: index ? `${sessionId}-${index - 1}` : null,
    sessionId,
    cwd,
    gitBranch: 'main',
    timestamp: new Date(Date.UTC(2026, 0, 1, 0, index)).toISOString(),
    message: { role: type, content },
  }))
  const file = join(home, '.claude/projects', cwd.replace(/\W/g, '-'), `${sessionId}.jsonl`)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
}

export async function recordAgents(target: string, machine: Machine, checkout: string): Promise<void> {
  mkdirSync(target)
  const home = join(machine.folder, 'home')
  makeRepositories()
  using cleanup = new DisposableStack()
  cleanup.defer(() => rmSync(CODE, { recursive: true }))
  await using ada = await userOn(machine, 'ada')

  for (const client of clients) await machine.done(['setup', client, '--yes'])
  const portable = (text: string): string =>
    text
      .replaceAll(process.execPath, '{node}')
      .replaceAll(checkout, '{checkout}')
      .replaceAll(machine.data, '{data}')
      .replaceAll(home, '{home}')
  const files = globSync(['**', '.*', '.*/**'], { cwd: home }).filter(
    (file) => statSync(join(home, file)).isFile() && !INSTALLED_PROGRAM.test(file),
  )
  const setup = Object.fromEntries(files.sort().map((file) => [file, portable(readFileSync(join(home, file), 'utf8'))]))

  writeSession(home, 'orchard', 'In the main folder')
  writeSession(home, 'orchard/docs', 'In a subfolder')
  writeSession(home, 'worktrees/feature-x', 'In the worktree')
  writeSession(home, 'other/orchard', 'In the other repository')
  await machine.done(['import', join(home, '.claude/projects')])
  const { items } = await ada.call('conversations.list', {})
  await machine.done(['tag', items.find(({ title }) => title === 'In the worktree')?.id ?? '', 'work'])

  const tokens = []
  for (const limit of [{ projects: ['orchard'] }, { projects: ['Orchard'] }, { projects: ['feature-x'] }, { tags: ['work'] }]) {
    const { token } = await ada.call('tokens.create', { name: 'Limited', ...limit })
    tokens.push({ ...limit, token, reads: await readableTitles(ada.origin, token, items) })
  }
  await ada.stop()
  saveStore(ada, join(target, 'store.tar.gz'))
  execFileSync('tar', ['-czf', join(target, 'code.tar.gz'), '--numeric-owner', '-C', CODE, '.'])
  execFileSync('tar', ['-czf', join(target, 'sessions.tar.gz'), '--numeric-owner', '-C', home, '.claude/projects'])
  const conversations = items.map(({ id, title, project }) => ({ id, title, project }))
  writeFileSync(join(target, 'made.json.gz'), gzipSync(JSON.stringify({ code: CODE, conversations, tokens, setup })))
}
