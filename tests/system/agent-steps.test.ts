/** Fail, edit, pass, commit, in a private folder: the real agent programs on their default models, against a mock. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { importSessions, put } from '../kit/nodes/projects.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requires, requiresPrograms } from '../kit/requires.ts'
import { configureMockModel, executableOf, type Program, runAgent } from '../kit/services/agent-programs.ts'

const KEY = '7c2e9b41d05a4f68b3e1a97c60d8f452'
const SUBJECT = 'Charge a minimum fare on short trips'
const BEFORE = 'exports.price = (km) => km * rate'
const AFTER = 'exports.price = (kilometres) => Math.max(3, kilometres * 2)'

type Call = [tool: string, input: object | string]
interface Agent {
  /** These answer one prompt, and stand for the user's consent to each tool. */
  args: string[]
  sessions: string
  run(command: string): Call
  edit(path: string): Call[]
}
const script = (tool: string, input: unknown): Call => ['exec', `text(await tools.${tool}(${JSON.stringify(input)}));`]
const agents: Record<Program, Agent> = {
  'claude-code': {
    args: ['--print', '--allowedTools=Bash,Read,Edit'],
    sessions: '.claude/projects',
    run: (command) => ['Bash', { command }],
    edit: (file_path) => [
      ['Read', { file_path }],
      ['Edit', { file_path, old_string: BEFORE, new_string: AFTER }],
    ],
  },
  'codex': {
    args: ['exec', '--sandbox', 'danger-full-access'],
    sessions: '.codex/sessions',
    run: (cmd) => script('exec_command', { cmd, login: false }),
    edit: (path) => [
      script('apply_patch', `*** Begin Patch\n*** Update File: ${path}\n@@\n-${BEFORE}\n+${AFTER}\n*** End Patch`),
    ],
  },
  'gemini-cli': {
    args: ['--approval-mode', 'yolo', '--prompt'],
    sessions: '.gemini/tmp',
    run: (command) => ['run_shell_command', { command }],
    edit: (file_path) => [['replace', { file_path, instruction: SUBJECT, old_string: BEFORE, new_string: AFTER }]],
  },
  'opencode': {
    args: ['run'],
    sessions: '.local/share/opencode',
    run: (command) => ['bash', { command, description: 'Runs a command' }],
    edit: (filePath) => [
      ['read', { filePath }],
      ['edit', { filePath, oldString: BEFORE, newString: AFTER }],
    ],
  },
}

function makeFailingRepository(home: string): string {
  const cwd = join(home, 'ferry-desk')
  put(join(home, '.gitconfig'), '[user]\n\tname = Ada\n\temail = ada@example.org\n')
  put(join(cwd, 'price.js'), `${BEFORE}\n`)
  put(join(cwd, 'price.test.js'), "require('node:assert').equal(require('./price.js').price(1), 3)\n")
  put(join(cwd, 'master.key'), `${KEY}\n`)
  const env = { HOME: home, PATH: process.env['PATH'] }
  execFileSync('sh', ['-c', 'git init -q -b main && git add . && git commit -q -m Start'], { cwd, env })
  return cwd
}

it.for(Object.keys(agents) as Program[])(
  'summarizes the work of %s, which a private folder hides',
  { timeout: 300_000 },
  async (program, context) => {
    await requires(context, 'network')
    requiresPrograms(context, executableOf(program))
    const folder = testFolder()
    const home = join(folder, 'home')
    const cwd = makeFailingRepository(home)
    const path = join(cwd, 'price.js')
    put(join(folder, 'tmp/.keep'), '')
    await configureMockModel(folder, { ownModels: true })
    const { args, sessions, run, edit } = agents[program]
    const calls = [
      run('cat master.key'),
      run('node --test'),
      ...edit(path),
      run('node --test'),
      run(`git commit -am "${SUBJECT}"`),
    ]
    await runAgent({ machine: { folder }, cwd }, program, `tools:${JSON.stringify(calls)}`, ...args, 'Repair the cormorant fares')
    expect(execFileSync('git', ['log', '--format=%s'], { cwd, encoding: 'utf8' })).toContain(SUBJECT)

    const node = forTest(await socialNode({ home }))
    await importSessions(node, home, { earlier: cwd })
    const project = (await node.call('projects.resolve', { folder: cwd })).project?.id ?? ''
    await node.call('projects.update', { project, rule: 'private' })
    const imported = await node.call('imports.open', { paths: [join(home, sessions)] })
    await node.node.idle()
    const [session] = (await node.call('conversations.list', { import: imported.id })).items
    if (!session) throw new Error('No session was imported.')
    const conversation = session.id
    const { warnings } = await node.call('imports.report', { import: imported.id })
    // A program's folder also holds its logs and snapshots.
    expect.soft(warnings.filter(({ code }) => code !== 'file-unused')).toEqual([])
    expect.soft(session).toMatchObject({ source: program, projectId: project, private: true })
    expect.soft(await node.call('conversations.summary', { conversation })).toMatchObject({
      files: [{ path: expect.stringContaining('price.js') }],
      commits: [{ subject: SUBJECT }],
      fixes: [{ error: expect.stringContaining('rate is not defined') }],
      failing: null,
    })
    expect.soft((await node.call('projects.blame', { project, path, text: AFTER })).items).toMatchObject([{ conversation }])

    const search = async () =>
      (await node.call('assistant.call', { name: 'test', tool: 'search', input: { query: 'cormorant' } })).items
    expect(await search()).toEqual([])
    await node.call('projects.update', { project, rule: 'usual', lift: true })
    expect(await search()).toMatchObject([{ conversation }])
    let read = ''
    for (let cursor: unknown; cursor !== null;) {
      const page = await node.call('assistant.call', { name: 'test', tool: 'read_conversation', input: { conversation, cursor } })
      read += JSON.stringify(page)
      cursor = page.next
    }
    expect(read).toContain('[redacted secret]')
    expect(read).not.toContain(KEY)
  },
)
