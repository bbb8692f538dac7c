/** Real agent programs, each with an empty environment and a throwaway home, in a network namespace that has only the mock model. */
import { execFile } from 'node:child_process'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import type { TestContext } from 'vitest'
import type { Host } from '../network/internet.ts'
import { newMachine } from '../nodes/machine.ts'
import { type ProcessNode, userOn } from '../nodes/process-node.ts'
import { findProgram } from '../programs.ts'
import { leaveOut, requires } from '../requires.ts'
import { soak } from '../soak.ts'

/** Each program's executable, and the arguments that make it answer one prompt and exit. */
const commands = {
  'codex': ['codex', 'exec', '--skip-git-repo-check'],
  'opencode': ['opencode', 'run', '--model', 'mock/mock'],
  'claude-code': ['claude', '--print'],
  'gemini-cli': ['gemini'],
} as const
export type Program = keyof typeof commands

const origin = 'http://127.0.0.1:8099'
/** `ownModels` leaves each program its default model, which decides the tools that it has. */
const settingsFor = (ownModels: boolean) => ({
  '.codex/config.toml': `${ownModels ? '' : 'model = "mock"'}
model_provider = "mock"
check_for_update_on_startup = false
mcp_optional_startup_grace_ms = 0

[analytics]
enabled = false

[model_providers.mock]
name = "Mock"
base_url = "${origin}/v1"
wire_api = "responses"
`,
  '.config/opencode/opencode.json': JSON.stringify({
    share: 'disabled',
    ...(ownModels
      ? { enabled_providers: ['anthropic'], provider: { anthropic: { options: { baseURL: `${origin}/v1` } } } }
      : {
          model: 'mock/mock',
          provider: { mock: { npm: '@ai-sdk/openai-compatible', options: { baseURL: `${origin}/v1` }, models: { mock: {} } } },
        }),
  }),
  '.gemini/settings.json': JSON.stringify({
    ...(!ownModels && { model: { name: 'gemini-2.5-flash' } }),
    security: { auth: { selectedType: 'gemini-api-key' }, folderTrust: { enabled: false } },
    privacy: { usageStatisticsEnabled: false },
    general: { enableAutoUpdate: false, enableAutoUpdateNotification: false },
  }),
})
const variables = [
  `PATH=${dirname(process.execPath)}:/usr/bin:/bin`,
  'OPENCODE_DISABLE_MODELS_FETCH=1',
  'OPENCODE_DISABLE_AUTOUPDATE=1',
  'CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC=1',
  // Like Codex, it otherwise leaves a slowly starting MCP server out of its first request.
  'CLAUDE_CODE_MCP_STARTUP_WAIT_MS=60000',
  `ANTHROPIC_BASE_URL=${origin}`,
  'ANTHROPIC_API_KEY=made-up',
  `GOOGLE_GEMINI_BASE_URL=${origin}`,
  'GEMINI_API_KEY=made-up',
]

export const executableOf = (program: Program): string => commands[program][0]

export async function requiresPrograms(context: TestContext, ...programs: Program[]): Promise<void> {
  if (!soak) leaveOut(context, 'runs in the soak suite')
  for (const program of programs) if (!findProgram(commands[program][0])) leaveOut(context, `${program} is not installed`)
  await requires(context, 'network')
}

/** Points the programs in the home folder of a machine at the mock model. */
export async function configureMockModel(folder: string, { ownModels = false } = {}): Promise<void> {
  for (const [name, content] of Object.entries(settingsFor(ownModels))) {
    const path = join(folder, 'home', name)
    await mkdir(dirname(path), { recursive: true })
    await writeFile(path, content)
  }
}

/** A user whose home has the programs' settings. */
export async function agentUser(handle: string): Promise<ProcessNode> {
  const node = await userOn(await newMachine(), handle)
  await configureMockModel(node.machine.folder)
  return node
}

interface Place {
  machine: { folder: string }
  cwd?: string
  /** The command to run, instead of the program's usual one. */
  executable?: string
  /** A host of a test's internet, with its certificate authorities, instead of an empty namespace. */
  host?: Pick<Host, 'place'>
}

const authorities = ['NODE_EXTRA_CA_CERTS', 'CODEX_CA_CERTIFICATE'].map((name) => `${name}=/etc/ssl/certs/ca-certificates.crt`)

function isolated({ machine: { folder }, host }: Place, line: readonly string[]): string[] {
  const clean = ['env', '-i', ...variables, `HOME=${join(folder, 'home')}`, `TMPDIR=${join(folder, 'tmp')}`]
  return host
    ? host.place([...clean, ...authorities, 'BROWSER=true', ...line])
    : ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...clean, ...line]
}
const pathOf = ({ executable }: Place, program: Program): string => findProgram(executable ?? executableOf(program)) ?? ''

/** The command line for a program's work that needs no model. */
export const agentLine = (place: Place, program: Program, ...args: string[]): string[] =>
  isolated(place, [pathOf(place, program), ...args])

/** Runs a program in the machine's folder or in `cwd`, and returns the requests that the model got. `answer` is the mock model's script. */
export async function runAgent(place: Place, program: Program, answer: string, ...args: string[]) {
  const { machine, cwd = machine.folder } = place
  const log = join(machine.folder, 'requests.json')
  const model = [process.execPath, join(import.meta.dirname, 'mock-model.child.ts'), log, answer]
  const [command = '', ...words] = isolated(place, [...model, pathOf(place, program), ...args])
  await promisify(execFile)(command, words, { cwd })
  return JSON.parse(await readFile(log, 'utf8'))
}

export const ask = (node: Place, program: Program, answer: string, ...args: string[]) =>
  runAgent(node, program, answer, ...commands[program].slice(1), ...args)
