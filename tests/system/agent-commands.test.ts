/** `import -`, `continue`, `share --last` and `setup` on the built product, in the machine's throwaway home. */
import { execFileSync } from 'node:child_process'
import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { expect, it } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { requires } from '../kit/requires.ts'

it('turns imported text into a Claude Code session, which “share --last” can share and an MCP client can draft from', {
  timeout: 180_000,
}, async (context) => {
  await requires(context, 'posix')
  await using node = await userOn(await newMachine(), 'ada')
  const { folder, environment, done, vivim } = node.machine
  expect((await vivim(['share', '--last', '--preview'])).stderr).toContain('No session of')
  await done(['import', '-'], { input: 'Walnuts ripen in October.' })
  const id = (await node.call('conversations.list', {})).items[0]?.id ?? ''
  const { path } = (await done(['continue', id, '--in', 'claude-code', '--json'])).json()
  await done(['share', '--last', '--file', 'walnuts.html', '--yes'])
  expect((await readFile(join(folder, 'walnuts.html'))).length).toBeGreaterThan(1000)

  const settings = join(folder, 'home/.claude.json')
  expect((await vivim(['setup', 'claude-code'])).stdout).toContain(settings)
  await expect(readFile(settings)).rejects.toMatchObject({ code: 'ENOENT' })
  await done(['setup', 'claude-code', '--yes'])
  const client = new Client({ name: 'agent', version: '1' })
  const entry = JSON.parse(await readFile(settings, 'utf8')).mcpServers.vivim
  await client.connect(new StdioClientTransport({ ...entry, cwd: folder, env: { ...environment, PATH: '' } }))
  await client.callTool({ name: 'draft_session_share' }).finally(() => client.close())
  expect((await node.call('shares.list', {})).items).toMatchObject([{ state: 'draft' }])

  const { files } = await node.call('agents.set-up', { target: 'command', on: true })
  expect(execFileSync(files[0]?.path ?? '', ['list'], { env: environment, encoding: 'utf8' })).toContain(id)
  await appendFile(path, '{"type":"user","message":{"ro\n')
  expect((await done(['share', '--last', '--preview'])).stderr).toContain('.jsonl line 3')
  await appendFile(path, '{"type":"progress"}\n')
  expect((await vivim(['share', '--last', '--link', '--yes'])).stderr).toContain('could not be read whole')
})

it('shares a Codex fork with its archived history beside an unreadable opencode database, and names what it did not understand', {
  timeout: 180_000,
}, async () => {
  await using node = await userOn(await newMachine(), 'ada')
  const { folder, done } = node.machine
  const [parent, later, fork] = ['1', '2', '3'].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000`)
  async function put(path: string, ...lines: object[]) {
    await mkdir(dirname(join(folder, 'home', path)), { recursive: true })
    await writeFile(join(folder, 'home', path), lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
  }
  const rollout = (place: string, name: string, payload: object, text: string, ...more: object[]) =>
    put(
      `.codex/${place}/rollout-2026-11-04T09-00-00-${name}.jsonl`,
      { type: 'session_meta', payload: { cwd: folder, ...payload } },
      { type: 'response_item', payload: { type: 'message', role: 'user', content: text } },
      ...more,
    )
  const base = (thread_id?: string, end?: number) => ({ history_base: { thread_id, end_ordinal_exclusive: end } })
  await rollout('archived_sessions', `${parent}`, { id: parent }, 'one')
  await rollout('archived_sessions', `${parent}_${later}`, { id: parent, ...base(parent, 2) }, 'two')
  const novel = { type: 'novel', payload: { text: 'private words' } }
  await rollout('sessions/2026', `${fork}`, { id: fork, forked_from_id: parent, ...base(later, 4) }, 'three', novel)
  await put('.local/share/opencode/opencode.db', novel)

  const { stdout, stderr } = await done(['share', '--last', '--preview'])
  expect(stdout).toMatch(/one\n.*two\n.*three\n.*Written by a newer Codex; 1 record was not understood/s)
  expect(stdout).not.toContain('private')
  expect(stderr).toContain('opencode’s sessions were not considered')
  const [run] = (await node.call('imports.list', {})).items
  expect((await done(['imports', 'report', run?.id ?? '', '--shape'])).stdout).toBe(
    'codex, 1 record: {type: "novel", payload: {text: string}}\n',
  )

  const input = 'Ada: Why?\nRobo: Because.\nAda: Sure?\nRobo: Yes.'
  expect((await done(['import', '-'], { input })).stdout).toContain('--me LABEL')
  await done(['import', '-', '--me', 'Ada'], { input })
  const pasted = (await node.call('conversations.list', {})).items.filter(({ source }) => source === 'transcript')
  expect(pasted).toMatchObject([{ title: 'Why?' }])
  const { items } = await node.call('conversations.messages', { conversation: pasted[0]?.id ?? '' })
  expect(items.map(({ role }) => role)).toEqual(['user', 'assistant', 'user', 'assistant'])
})
