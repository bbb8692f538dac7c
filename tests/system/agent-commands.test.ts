/** `import -`, `continue`, `share --last` and `setup` on the built product, in the machine's throwaway home. */
import { execFileSync } from 'node:child_process'
import { appendFile, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Client } from '@modelcontextprotocol/sdk/client/index.js'
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js'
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
