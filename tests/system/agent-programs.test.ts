/** Real Codex, opencode, Claude Code and Gemini CLI against a mock model, which knows what was said. */
import { execFile } from 'node:child_process'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it, vi } from 'vitest'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import type { ProcessNode } from '../kit/nodes/process-node.ts'
import { agentUser, ask, type Program, requiresPrograms, runAgent } from '../kit/services/agent-programs.ts'

const preview = async ({ machine }: ProcessNode, ...more: string[]) =>
  (await machine.done(['share', '--last', '--preview', '--json', ...more])).json()
/** opencode puts quotation marks around a prompt. */
const textsOf = ({ units }: { units: { text: string }[] }) =>
  units.map(({ text }) => text.replaceAll('"', '').trim()).filter(Boolean)

const picture = 'iVBORw0KGgoAAAANSUhEUgAAAAIAAAACCAAAAABX3VL4AAAADklEQVR4nGNgZGJgZgEAAB0ACw21UgYAAAAASUVORK5CYII='
const calling = (name: string, input: object) => `call:${name}\n${JSON.stringify(input)}\nA1`
const summary = '<state_snapshot>Summary</state_snapshot>'
type Say = (answer: string, ...args: string[]) => Promise<unknown>

/** Each asks Q1 with a picture and a tool call, resumes with Q2, forks with Q3, and asks Q4 after a compaction. */
const scripts: Record<Program, (say: Say, node: ProcessNode) => Promise<void>> = {
  async 'codex'(say, node) {
    await say(calling('exec_command', { cmd: 'cat list.csv' }), '-s', 'danger-full-access', 'Q1', '-i', 'frame.png')
    await say('A2', 'resume', '--last', 'Q2')
    await preview(node)
    const conversation = (await node.call('conversations.list', {})).items[0]?.id ?? ''
    await say('A3', 'fork', (await node.call('conversations.get', { conversation })).key, 'Q3')
    await say('A4', '-c', 'model_auto_compact_token_limit=1', 'resume', '--last', 'Q4')
  },
  // `opencode run` has no undo and no compaction.
  async 'opencode'(say) {
    await say(calling('read', { filePath: 'list.csv' }), 'Q1', '-f', 'frame.png')
    await say('A2', '--continue', 'Q2')
    await say('A3', '--continue', '--fork', 'Q3')
    await say('A4', '--continue', 'Q4')
  },
  async 'claude-code'(say, { machine }) {
    await say(calling('Read', { file_path: join(machine.folder, 'list.csv') }), 'Q1 @frame.png')
    await say('A2', '--continue', 'Q2')
    await say('A3', '--continue', '--fork-session', 'Q3')
    await say(summary, '--continue', '/compact')
    await say('A4', '--continue', 'Q4')
  },
  // Without its screen, Gemini CLI has no fork and no undo.
  async 'gemini-cli'(say) {
    await say(calling('read_file', { file_path: 'list.csv' }), '-p', 'Q1 @frame.png')
    for (const n of [2, 3, 4]) await say(`A${n}`, '--resume', 'latest', '-p', `Q${n}`)
  },
}

it.for(Object.keys(scripts) as Program[])(
  'shares exactly what was said in a real session of %s, which offers the model our tools',
  { timeout: 600_000 },
  async (program, context) => {
    await requiresPrograms(context, program)
    await using ada = await agentUser('ada')
    await writeFile(join(ada.machine.folder, 'frame.png'), picture, 'base64')
    await writeFile(join(ada.machine.folder, 'list.csv'), 'behind on dues')
    await scripts[program]((...args) => ask(ada, program, ...args), ada)

    const { content, notUnderstood } = await preview(ada)
    const said = textsOf(content).map((text) => text.replace(' @frame.png', ''))
    expect(said.filter((text) => text !== '/compact')).toEqual(['Q1', 'A1', 'Q2', 'A2', 'Q3', 'A3', 'Q4', 'A4'])
    expect(content.title).toMatch(/^[QA]1/)
    // Gemini CLI did not attach the picture.
    if (program !== 'gemini-cli') expect(content.attachments).toMatchObject([{ kind: 'image' }])
    expect(notUnderstood).toBeUndefined()
    expect(textsOf((await preview(ada, '--include', 'tools')).content).join()).toContain('behind on dues')

    await ada.machine.done(['setup', program, '--yes'])
    const requests = await ask(
      ada,
      program,
      'A5',
      ...(program === 'gemini-cli' ? ['--allowed-mcp-server-names', 'vivim', '-p'] : []),
      'Q5',
    )
    // Claude Code names MCP tools in a message, and loads them on demand.
    expect(JSON.stringify(requests)).toMatch(/(?:"name":"|vivim_+)draft_session_share/)
  },
)

it('finds and continues real Claude Code sessions in a folder with a long, decomposed name', {
  timeout: 300_000,
}, async (context) => {
  await requiresPrograms(context, 'claude-code')
  await using ada = await agentUser('ada')
  const cwd = join(ada.machine.folder, 'é'.normalize('NFD').repeat(20), 'x'.repeat(200))
  await mkdir(cwd, { recursive: true })
  const there = { machine: ada.machine, cwd }
  await ask(there, 'claude-code', 'A1', 'Q1')
  const vivim = async (...args: string[]) => {
    const [program = '', ...line] = ada.machine.line([...args, '--json'])
    return JSON.parse((await promisify(execFile)(program, line, { cwd, env: ada.machine.environment })).stdout)
  }
  expect(textsOf((await vivim('share', '--last', '--preview')).content)).toEqual(['Q1', 'A1'])
  const id = (await ada.call('conversations.list', {})).items[0]?.id ?? ''
  await vivim('continue', id, '--in', 'claude-code')
  expect(JSON.stringify(await ask(there, 'claude-code', 'A2', '--continue', 'Q2'))).toContain('Continued from VIVIM')
})

it.for([
  ['codex', 'opencode'],
  ['opencode', 'codex'],
  ['codex', 'claude-code'],
] as const)(
  'lets a friend resume a shared session of the coding agent %s in the agent %s, with the earlier messages',
  { timeout: 600_000 },
  async ([first, second], context) => {
    await requiresPrograms(context, first, second)
    await using ada = await agentUser('ada')
    await using bo = await agentUser('bo')
    await bo.call('people.follow', { who: await ada.invite() })
    await vi.waitUntil(async () => (await ada.call('people.list', { relation: 'followers' })).items.length > 0, longPoll)

    await ask(ada, first, 'Walnuts ripen in October.', 'When do walnuts ripen?')
    await ada.machine.done(['share', '--last', '--public', '--yes'])
    const post = await vi.waitUntil(async () => (await bo.call('feed.list', {})).items[0], longPoll)

    await bo.machine.done(['setup', second, '--yes'])
    // opencode's database tells its version.
    if (second === 'opencode') await runAgent(bo, second, '', 'session', 'list')
    const session = (await bo.machine.done(['continue', post.id, '--in', second, '--json'])).json()
    if (second === 'opencode')
      await runAgent(bo, second, '', ...(session.command.includes('session import') ? ['session'] : []), 'import', session.path)
    const resume = [
      { 'codex': 'resume', 'opencode': '--session', 'claude-code': '--resume' }[second],
      session.id,
      'And hazelnuts?',
    ]
    const request = (await ask(bo, second, 'Hazelnuts ripen in September.', ...resume)).at(-1)
    const rolesOf = (text: string) =>
      (request.input ?? request.messages)
        .filter((one: object) => JSON.stringify(one).includes(text))
        .map(({ role }: { role: string }) => role)
    expect(['When do walnuts ripen?', 'Walnuts ripen in October.', 'And hazelnuts?'].map(rolesOf)).toEqual([
      ['user'],
      ['assistant'],
      ['user'],
    ])
    for (const added of ['draft_session_share', ...(second === 'codex' ? ['vivim-share'] : [])])
      expect(JSON.stringify(request)).toContain(added)

    const { content } = await preview(bo)
    expect(content.quote).toMatchObject({ id: post.id, author: ada.did })
    expect(textsOf(content)).toEqual([
      'When do walnuts ripen?',
      'Walnuts ripen in October.',
      'And hazelnuts?',
      'Hazelnuts ripen in September.',
    ])
    if (second !== 'opencode') return
    await ask(bo, second, 'call:vivim_draft_session_share', '--session', session.id, '--command', 'vivim-share')
    expect((await bo.call('shares.list', {})).items).toMatchObject([{ state: 'draft' }])
  },
)
