/** One `vivim setup`, and then the real Claude Code and Codex against a mock model that asks VIVIM four questions. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { shellWord } from '../../node-core/util/shell.ts'
import { standIn } from '../electron/launch.ts'
import { launchApp } from '../electron/launch-app.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { requires } from '../kit/requires.ts'
import { writeHistory } from '../kit/services/agent-history.ts'
import { ask, configureMockModel, type Program, requiresPrograms } from '../kit/services/agent-programs.ts'

const dayOf = (daysAgo: number): string => new Date(Date.now() - daysAgo * 864e5).toISOString()

/** The calls that answer each question, and what their results must hold. */
const questions: { calls: [string, object][]; answers: string[] }[] = [
  {
    calls: [
      ['search', { query: 'STAGING_BUCKET' }],
      ['read_conversation', { conversation: '$FOUND', start: '$UNIT' }],
    ],
    answers: ['pelican-assets', 'GITHUB_TOKEN='],
  },
  {
    calls: [['list_conversations', { project: 'shop-api', from: dayOf(8).slice(0, 10) }]],
    answers: ['I added coupon stacking', 'I added refund webhook', 'I added warehouse export'],
  },
  {
    calls: [
      ['search', { query: 'How did we fix SQLITE_BUSY: database is locked?' }],
      ['read_conversation', { conversation: '$FOUND', start: '$UNIT' }],
    ],
    answers: ['busy timeout', 'timeout: 5000', 'npm test -- payments'],
  },
  { calls: [['list_conversations', { source: 'claude', from: dayOf(2).slice(0, 10) }]], answers: ['Move the beehives in March'] },
]

/** Returns the token that the history holds. */
async function prepareHome(folder: string): Promise<string> {
  const home = join(folder, 'home')
  const { secret } = writeHistory(home, 3)
  const times = { created_at: dayOf(1), updated_at: dayOf(1) }
  const said = (sender: string, text: string) => ({ uuid: sender, sender, text, content: [{ type: 'text', text }], ...times })
  const chat_messages = [said('human', 'Help me plan the spring'), said('assistant', 'Move the beehives in March.')]
  writeFileSync(join(home, 'conversations.json'), JSON.stringify([{ uuid: 'c', name: 'Spring', ...times, chat_messages }]))
  await configureMockModel(folder)
  return secret
}

const placeIn = (folder: string) => ({ machine: { folder }, cwd: join(folder, 'home/code/shop-api') })
/** These flags stand for the user's answers: trusting the hook in Codex, and allowing the tools in the others. */
const consent: Partial<Record<Program, string[]>> = {
  'codex': ['--dangerously-bypass-hook-trust'],
  'claude-code': ['--allowedTools=mcp__vivim'],
  'gemini-cli': ['--allowed-mcp-server-names', 'vivim', '-p'],
}
const briefIn = (request: unknown): string | undefined => JSON.stringify(request).split(/(?:<|&lt;)\/?vivim-recall/)[1]

async function expectRecall(folder: string, secret: string): Promise<void> {
  for (const program of ['claude-code', 'codex'] as const) {
    const script = `vivim:${JSON.stringify(questions.flatMap(({ calls }) => calls))}`
    const all: { tools?: unknown[] }[] = await ask(placeIn(folder), program, script, ...(consent[program] ?? []), 'Hello')
    const requests = all.filter(({ tools }) => tools?.length)
    expect.soft(briefIn(requests[0]), program).toContain('shop-api')
    // The brief has recent outcomes, and the tools must give them too.
    const withoutBrief = (request: unknown): string => JSON.stringify(request).replace(briefIn(requests[0]) ?? '', '')
    let made = 0
    for (const { calls, answers } of questions) {
      const before = withoutBrief(requests[made])
      made += calls.length
      for (const answer of answers) {
        expect.soft(before.includes(answer), `${program} knew “${answer}” before it asked`).toBe(false)
        expect.soft(withoutBrief(requests[made]).includes(answer), `${program} learns “${answer}”`).toBe(true)
      }
    }
    expect.soft(JSON.stringify(all).includes(secret.slice(4, 16)), `${program} sent the token`).toBe(false)
  }
}

it('lets Claude Code and Codex recall after one setup, with VIVIM closed and open', { timeout: 900_000 }, async (context) => {
  await requiresPrograms(context, 'claude-code', 'codex')
  await using machine = await newMachine({ bare: true })
  const secret = await prepareHome(machine.folder)
  const plain = { passphraseFile: null }
  await machine.done(['setup', '--yes'], plain)
  await machine.done(['import', join(machine.folder, 'home/conversations.json')], plain)
  await expectRecall(machine.folder, secret)
  await machine.serve([], plain)
  await expectRecall(machine.folder, secret)
})

it('tells Claude Code after a compaction which conversation its session is', { timeout: 600_000 }, async (context) => {
  await requiresPrograms(context, 'claude-code')
  await using machine = await newMachine()
  const place = placeIn(machine.folder)
  await prepareHome(machine.folder)
  await ask(place, 'claude-code', 'Ripe.', 'How are the quinces?')
  await machine.done(['setup', '--yes'])
  await machine.serve()
  const [{ conversation }] = (await machine.done(['search', 'quinces', '--json'])).json().items
  await ask(place, 'claude-code', 'Summary', '--continue', '/compact')
  const requests = await ask(place, 'claude-code', 'Yes.', '--continue', 'Still?')
  expect(briefIn(requests.at(-1))).toContain(`This session is ${conversation.id}.`)
})

it.for(['claude-code', 'codex', 'gemini-cli', 'opencode'] as const)(
  'starts a session of %s with the brief, which a share of that session leaves out',
  { timeout: 600_000 },
  async (program, context) => {
    await requiresPrograms(context, program)
    await using machine = await newMachine()
    await prepareHome(machine.folder)
    await machine.done(['setup', '--yes'])
    await machine.serve()
    const place = placeIn(machine.folder)
    const requests = await ask(place, program, 'Hi.', ...(consent[program] ?? []), 'Hello')
    expect(briefIn(requests.at(-1))).toContain('shop-api')
    const { stdout } = await machine.done(
      ['share', '--last', '--preview', '--json', '--include', 'tools', '--include', 'system'],
      place,
    )
    expect(stdout).toContain('Hello')
    expect(stdout).not.toContain('not a request')
    expect(
      (await machine.done(['search', '"context from VIVIM"', '--json']))
        .json()
        .items.filter(({ nearest }: { nearest?: boolean }) => !nearest),
    ).toEqual([])
  },
)

it('lets Claude Code and Codex recall through the desktop app while it runs', { timeout: 900_000 }, async (context) => {
  await requiresPrograms(context, 'claude-code', 'codex')
  await requires(context, 'desktop')
  let secret = ''
  await using app = await launchApp({
    async prepare({ folder }) {
      secret = await prepareHome(folder)
    },
  })
  // Like an AppImage, this script is the app's executable.
  const executable = join(app.folder, 'VIVIM.AppImage')
  const { args, environment } = await standIn()
  const variables = Object.entries({ ...environment, APPIMAGE: executable, APPDIR: join(process.execPath, '..') }).map((pair) =>
    pair.join('='),
  )
  const line = ['env', ...variables, process.execPath, ...args, join(import.meta.dirname, '../../out/main/main.js')]
  writeFileSync(executable, `#!/bin/sh\nexec ${line.map((word) => shellWord(word, 'linux')).join(' ')} "$@"\n`, { mode: 0o755 })
  const vivim = (...words: string[]) =>
    promisify(execFile)(executable, ['--cli', '--', ...words, '--data', app.data], {
      env: { HOME: app.home, PATH: '/usr/bin:/bin' },
    })
  await expect.poll(() => vivim('status'), longPoll).toBeDefined()
  const { stderr } = await vivim('setup', '--yes')
  expect(stderr).toContain('only while the VIVIM app runs')
  await vivim('import', join(app.home, 'conversations.json'))
  await expectRecall(app.folder, secret)
})
