/** Real Codex and opencode, each with a throwaway home and in a network namespace that has only the mock model. */
import { execFile } from 'node:child_process'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it, vi } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { findProgram } from '../kit/programs.ts'
import { leaveOut, requires } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'

type Program = 'codex' | 'opencode'
const baseURL = 'http://127.0.0.1:8099/v1'
const settings = {
  '.codex/config.toml': `model = "mock"
model_provider = "mock"
check_for_update_on_startup = false

[analytics]
enabled = false

[model_providers.mock]
name = "Mock"
base_url = "${baseURL}"
wire_api = "responses"
`,
  '.config/opencode/opencode.json': JSON.stringify({
    model: 'mock/mock',
    share: 'disabled',
    provider: { mock: { npm: '@ai-sdk/openai-compatible', options: { baseURL }, models: { mock: {} } } },
  }),
}

async function person(handle: string) {
  const node = await userOn(await newMachine(), handle)
  for (const [name, content] of Object.entries(settings)) {
    const path = join(node.machine.folder, 'home', name)
    await mkdir(dirname(path), { recursive: true })
    await writeFile(path, content)
  }
  return node
}

/** Returns the requests that the model got. */
async function agent({ machine: { folder } }: ProcessNode, answer: string, program: Program, ...args: string[]) {
  const log = join(folder, 'requests.json')
  const variables = [
    `HOME=${join(folder, 'home')}`,
    `TMPDIR=${join(folder, 'tmp')}`,
    `PATH=${dirname(process.execPath)}:/usr/bin:/bin`,
    'OPENCODE_DISABLE_MODELS_FETCH=1',
    'OPENCODE_DISABLE_AUTOUPDATE=1',
  ]
  const model = [process.execPath, join(import.meta.dirname, '../kit/services/mock-model.child.ts'), log, answer]
  const isolated = ['--net', 'sh', '-c', 'ip link set lo up && exec env -i "$@"', 'sh', ...variables]
  await promisify(execFile)('unshare', [...isolated, ...model, findProgram(program) ?? program, ...args], { cwd: folder })
  return JSON.parse(await readFile(log, 'utf8'))
}
const ask = (node: ProcessNode, program: Program, answer: string, ...args: string[]) =>
  agent(
    node,
    answer,
    program,
    ...(program === 'codex' ? ['exec', '--skip-git-repo-check'] : ['run', '--model', 'mock/mock']),
    ...args,
  )

it.for([
  ['codex', 'opencode'],
  ['opencode', 'codex'],
] as const)(
  'lets a friend resume a shared session of the coding agent %s in the agent %s, with the earlier messages',
  { timeout: 600_000 },
  async ([first, second], context) => {
    if (!soak) leaveOut(context, 'runs in the soak suite')
    if (!findProgram('codex') || !findProgram('opencode')) leaveOut(context, 'codex and opencode are not installed')
    await requires(context, 'network')
    await using ada = await person('ada')
    await using bo = await person('bo')
    await bo.call('people.follow', { who: await ada.invite() })
    await vi.waitUntil(async () => (await ada.call('people.list', { relation: 'followers' })).items.length > 0, longPoll)

    await ask(ada, first, 'Walnuts ripen in October.', 'When do walnuts ripen?')
    await ada.machine.done(['share', '--last', '--public', '--yes'])
    const post = await vi.waitUntil(async () => (await bo.call('feed.list', {})).items[0], longPoll)

    await bo.machine.done(['setup', second, '--yes'])
    const session = (await bo.machine.done(['continue', post.id, '--in', second, '--json'])).json()
    if (second === 'opencode') await agent(bo, '', second, 'import', session.path)
    const resume = [second === 'codex' ? 'resume' : '--session', session.id, 'And hazelnuts?']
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

    const { content } = (await bo.machine.done(['share', '--last', '--preview', '--json'])).json()
    expect(content.quote).toMatchObject({ id: post.id, author: ada.did })
    expect(content.units.map(({ text }: { text: string }) => text.replaceAll('"', '').trim())).toEqual([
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
