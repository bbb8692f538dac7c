/** `vivim memory`, and the real Claude Code and Codex against a mock model, on two computers. */
import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { type Machine, newMachine, warmMachine } from '../kit/nodes/machine.ts'
import { longPoll, openPairing } from '../kit/nodes/paired-nodes.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { put } from '../kit/nodes/projects.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { requires, requiresPrograms } from '../kit/requires.ts'
import { ask, configureMockModel } from '../kit/services/agent-programs.ts'

const confirmed = (machine: Machine, ...args: string[]) =>
  atTerminal(machine.line(['memory', ...args]), machine.environment, [['[y/N]', 'y']])

it('writes a note and opens a memory only after a confirmation in a terminal', async (context) => {
  await requires(context, 'terminal')
  await using machine = await warmMachine()
  put(join(machine.folder, 'home/.codex/AGENTS.md'), 'Be brief.\n')
  await machine.serve()
  expect((await machine.done(['memory', 'list'])).stderr).toContain('has not read')
  await machine.done(['memory', 'files', 'on'])
  const [{ id }] = (await machine.done(['memory', 'list', '--json'])).json().items
  expect((await machine.done(['memory', 'show', id])).stdout).toBe('Be brief.\n')
  for (const args of [
    ['edit', 'I write Go.'],
    ['open', id],
  ]) {
    const before = (await machine.done(['memory', 'list'])).stdout
    expect((await machine.vivim(['memory', ...args])).stderr).toContain('Run this in a terminal')
    expect((await machine.done(['memory', 'list'])).stdout).toBe(before)
    expect((await confirmed(machine, ...args)).code).toBe(0)
  }
  expect((await machine.done(['memory', 'list'])).stdout).toMatch(/About me.*I write Go\.\n.*Codex.*open to assistants/)
  expect((await machine.vivim(['memory', 'edit', 'x'.repeat(1201)])).stderr).toContain('1,200 characters')
})

function repositoryOn({ folder }: Machine, name: string, remote: string): string {
  const cwd = join(folder, 'home', name)
  mkdirSync(cwd, { recursive: true })
  const env = { HOME: join(folder, 'home'), PATH: process.env['PATH'] }
  execFileSync('sh', ['-c', `git init -q -b main && git remote add origin git@example.org:ada/${remote}.git`], { cwd, env })
  return cwd
}

/** These flags stand for the user's answers: trusting the hook in Codex, and allowing the tools in Claude Code. */
const consent = { 'claude-code': '--allowedTools=mcp__vivim', 'codex': '--dangerously-bypass-hook-trust' } as const

/** All that the model gets before and after it calls VIVIM's tools. */
async function seenBy(program: keyof typeof consent, machine: Machine, cwd: string) {
  const steps = [
    ['read_memory', {}],
    ['read_memory', { project: 'merger' }],
    ['search', { query: 'launch' }],
  ]
  const all: { tools?: unknown[] }[] = await ask(
    { machine, cwd },
    program,
    `vivim:${JSON.stringify(steps)}`,
    consent[program],
    'Hello',
  )
  const requests = all.filter(({ tools }) => tools?.length).map((request) => JSON.stringify(request))
  return { first: requests[0] ?? '', last: requests.at(-1) ?? '' }
}

it('gives Claude Code and Codex the project’s note and each other’s memory on two computers', {
  timeout: 900_000,
}, async (context) => {
  await requires(context, 'network')
  await requires(context, 'terminal')
  requiresPrograms(context, 'claude', 'codex')
  await using ada = await userOn(await newMachine(), 'ada')
  const { machine } = ada
  await configureMockModel(machine.folder)
  const [shop, merger] = [repositoryOn(machine, 'shop', 'shop'), repositoryOn(machine, 'merger', 'merger')]
  for (const [cwd, content] of [
    [shop, 'Prices are in cents.'],
    [merger, 'The walrus launch is in May.'],
  ] as const) {
    // Claude Code tells its model where the memory is.
    const [folder] =
      /\/[^\s`"\\]+\/memory\//.exec(JSON.stringify(await ask({ machine, cwd }, 'claude-code', 'Hi.', 'Hello'))) ?? []
    put(join(folder ?? machine.folder, 'MEMORY.md'), content)
  }
  put(join(machine.folder, 'home/.codex/memories/MEMORY.md'), 'Prefers pnpm workspaces.')
  await machine.done(['setup', '--yes', '--reads', 'sessions'])
  await machine.done(['project', 'rule', 'merger', 'private'])
  expect((await confirmed(machine, 'edit', '--project', 'shop', 'Never deploy on Fridays.')).code).toBe(0)
  expect((await confirmed(machine, 'edit', '--project', 'merger', 'Call it the walrus.')).code).toBe(0)

  expect((await seenBy('claude-code', machine, shop)).last).not.toContain('pnpm workspaces')
  const ofCodex = (await ada.call('memory.list', {})).items.find(({ source }) => source === 'codex')
  expect((await confirmed(machine, 'open', ofCodex?.id ?? '')).code).toBe(0)

  await using laptop = await newMachine({ bare: true })
  const { link, confirm } = await openPairing(machine, ada.origin)
  await Promise.all([confirm(), laptop.done(['device', 'add-node', link])])
  await configureMockModel(laptop.folder)
  await laptop.serve()
  for (const program of Object.keys(consent)) await laptop.done(['setup', program, '--yes', '--reads', 'sessions'])
  await expect.poll(async () => (await laptop.done(['memory', 'list', '--json'])).json().items.length, longPoll).toBe(3)

  for (const [computer, cwd] of [
    [machine, shop],
    [laptop, repositoryOn(laptop, 'work/store', 'shop')],
  ] as const)
    for (const program of ['claude-code', 'codex'] as const) {
      const { first, last } = await seenBy(program, computer, cwd)
      const other = program === 'codex' ? 'Prices are in cents' : 'pnpm workspaces'
      expect.soft(first.includes('Never deploy on Fridays'), `${program} starts with the note`).toBe(true)
      expect
        .soft(
          [first, last].map((seen) => seen.includes(other)),
          `${program} reads the other’s memory`,
        )
        .toEqual([false, true])
      expect.soft(last.includes('walrus'), `${program} gets the private project`).toBe(false)
    }
  const clone = repositoryOn(laptop, 'merger', 'merger')
  for (const program of ['claude-code', 'codex'] as const)
    expect.soft((await seenBy(program, laptop, clone)).last.includes('walrus'), `${program} in the private project`).toBe(false)
})
