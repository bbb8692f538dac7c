/**
 * Runs every `console` block of the manual in a shell, against one node whose networking is off.
 * A line that starts with `$ ` is a command, and the lines below it are its output. In the output, `…` stands for any text,
 * and a number or an id for any other. In a command, `ID` stands for the sample conversation.
 */
import { exec } from 'node:child_process'
import { cpSync, globSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'

const root = join(import.meta.dirname, '../..')

function examplesOf(page: string) {
  const blocks = [...readFileSync(join(root, page), 'utf8').matchAll(/^```console\n(.*?)^```/gms)]
  const steps = blocks.flatMap(([, block = '']) => block.split(/^\$ /m).slice(1))
  return steps.map((step) => {
    const [command = '', ...output] = step.split(/(?<!\\)\n/)
    return { command, output: output.join('\n') }
  })
}

const normalized = (text: string) =>
  text
    .replaceAll(/did:key:\w+|[\w-]{20,}|\d[\d.,]*/g, '0')
    .replaceAll(/\s+/g, ' ')
    .trim()

function patternOf(output: string): RegExp {
  const parts = output.split('…').map((part) => RegExp.escape(normalized(part)))
  return new RegExp(`^${parts.join('.*')}$`)
}

const pages = globSync('docs/**/*.md', { cwd: root })
  .filter((page) => examplesOf(page).length > 0)
  .sort()

let machine: Machine
let origin: string
let sample: string

beforeAll(async () => {
  machine = await newMachine()
  cpSync(join(root, 'docs/examples'), join(machine.folder, 'docs/examples'), { recursive: true })
  origin = (await machine.serve()).origin
  await machine.done(['import', 'docs/examples/sourdough.txt'])
  await machine.done(['profile', 'set', '--handle', 'ada', '--name', 'Ada'])
  await machine.done(['circle', 'create', 'Family'])
  sample = (await machine.done(['list', '--json'])).json().items[0].id
})
afterAll(() => machine?.[Symbol.asyncDispose]())

/** Rejects unless the command exits with 0. */
async function run(command: string): Promise<string> {
  const [node, program] = machine.line([])
  const line = command.replaceAll(/\bID\b/g, sample).replaceAll('http://127.0.0.1:4747', origin)
  const { stdout } = await promisify(exec)(`exec 2>&1 </dev/null; vivim() { '${node}' '${program}' "$@"; }; ${line}`, {
    cwd: machine.folder,
    env: { ...machine.environment, VIVIM_DATA: machine.data, VIVIM_PASSPHRASE_FILE: machine.passphraseFile },
  })
  return stdout
}

it('finds the pages that have examples', () => {
  expect(pages).toContain(join('docs', 'reference', 'search.md'))
})

it.for(pages)('prints the output that %s shows', async (page, context) => {
  await requires(context, 'posix')
  // A page's settings, such as a public URL, must not reach the next page's commands.
  context.onTestFinished(() => rmSync(join(machine.data, 'config.json'), { force: true }))
  for (const { command, output } of examplesOf(page)) {
    const printed = await run(command)
    expect.soft(normalized(printed), `$ ${command}\n${printed}`).toMatch(patternOf(output))
  }
})
