/** The real Claude Code, on another host and against a mock model, sends its session with the hook from the guide. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import { newInternet } from '../kit/network/internet.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { makeRepository, put } from '../kit/nodes/projects.ts'
import { assistantReads } from '../kit/nodes/uploads.ts'
import { ask, requiresPrograms } from '../kit/services/agent-programs.ts'

const guide = readFileSync(new URL('../../docs/guide/uploading.md', import.meta.url), 'utf8')

it('leaves a session in the library, and adds the turns of a resumed one', { timeout: 300_000 }, async (context) => {
  await requiresPrograms(context, 'claude-code')
  await using internet = newInternet()
  const lan = internet.home()
  const machine = await newMachine(lan.host())
  await machine.done(['tls', 'setup', '--yes'])
  await using ada = await userOn(machine, 'ada', [])
  const token = (await machine.done(['token', 'create', 'build-server', '--scope', 'upload'])).stdout
  const { addresses, certificate } = (await machine.done(['tls', 'status', '--json'])).json()

  const folder = testFolder()
  const [node, program] = machine.line([])
  const settings = (/```json\n(.*?)```/s.exec(guide)?.[1] ?? '')
    .replace('vivim import', `${node} ${program} import`)
    .replace(
      'https://vivim.example.org',
      `${addresses.find((one: string) => /\/\/\d/.test(one))} --authority ${certificate.fingerprint}`,
    )
  put(join(folder, 'home/.claude/settings.json'), settings)
  put(join(folder, 'home/.vivim-token'), token)
  put(join(folder, 'tmp/.keep'), '')
  const cwd = makeRepository(join(folder, 'workspace'), 'https://ada:secret@example.org/ada/ferry-desk.git')
  const container = { machine: { folder }, cwd, host: lan.bridgedHost() }

  await ask(container, 'claude-code', 'Three euros.', 'What is the cormorant fare?')
  const { items } = await ada.call('conversations.list', {})
  expect(items).toMatchObject([{ source: 'claude-code', length: 2, projectId: null, uploadedBy: { name: 'build-server' } }])
  const conversation = items[0].id
  expect((await ada.call('conversations.get', { conversation })).extra).toMatchObject({
    uploaded: { remote: 'example.org/ada/ferry-desk' },
  })

  await ask(container, 'claude-code', 'Five euros.', '--continue', 'And for a pelican?')
  expect((await ada.call('conversations.list', {})).items).toMatchObject([{ id: conversation, length: 4 }])
  expect(await assistantReads(ada, conversation)).toBe(false)
  await machine.done(['uploads', 'allow', 'build-server'])
  expect(await assistantReads(ada, conversation)).toBe(true)
})
