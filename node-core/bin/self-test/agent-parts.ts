/** Sets up Claude Code and Codex in a temporary home, and then runs what their settings name, as they would. */
import { execFile } from 'node:child_process'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { cliCommand, cliProblem } from '../../config/agent-folders.ts'
import type { Config } from '../../config/config.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Checker, PartCheck } from '../../contract/self-test.ts'
import type { NodeClient } from '../client/client.ts'

const TOPIC = 'Crème brûlée'
/** A hook gives up after a few seconds, which a first start on a busy machine can take. */
const HOOK_TRIES = 3

async function runHook(file: string, cwd: string, env: NodeJS.ProcessEnv, signal: AbortSignal): Promise<string> {
  const { command, args } = JSON.parse(await readFile(file, 'utf8')).hooks.SessionStart[0].hooks[0]
  const shell = process.platform === 'win32' ? ['powershell.exe', '-NoProfile', '-Command'] : ['/bin/sh', '-c']
  const [program = '', ...words]: string[] = args ? [command, ...args] : [...shell, command]
  const running = promisify(execFile)(program, words, { cwd, env, signal, windowsHide: true })
  running.child.stdin?.on('error', () => {}).end(JSON.stringify({ cwd }))
  const output = (await running).stdout.trim()
  return output && JSON.parse(output).hookSpecificOutput.additionalContext
}

/** `running` returns the node of the part “node”. `variables` put its home in the temporary folder. */
export async function checkAgentParts(
  { check }: Checker,
  running: () => { config: Config; client: NodeClient },
  variables: Record<string, string>,
): Promise<void> {
  const hostOf = (): Config => ({ ...running().config, cliCommand: cliCommand(process.env) })
  const env = { ...variables, CLAUDE_CONFIG_DIR: '', CODEX_HOME: '', XDG_RUNTIME_DIR: '' }
  let unavailable = cliProblem(process.env).agents
  const unlessUnavailable =
    (run: (signal: AbortSignal) => Promise<void>): PartCheck =>
    async (signal) => {
      if (!unavailable) await run(signal)
      return unavailable ? { unavailable } : undefined
    }

  await check(
    'setup',
    ['node'],
    unlessUnavailable(async () => {
      // These load the node's code, which fails without the database's native module. That must fail only this part.
      const { installCopy } = await import('../../assistants/setup/installed-copy.ts')
      const { applySetup } = await import('../../assistants/setup/setup.ts')
      await installCopy(hostOf()).catch((error: unknown) => {
        // As in a container.
        if (!isVivimError(error, 'storage-full') && !(isVivimError(error) && error.detail?.includes('EACCES'))) throw error
        unavailable = 'The temporary folder cannot hold a program.'
      })
      for (const program of ['claude-code', 'codex'] as const) await applySetup(hostOf(), program, true)
    }),
  )
  await check(
    'hook',
    ['setup', 'import'],
    unlessUnavailable(async (signal) => {
      const { config, client } = running()
      const { home, claudeCode, codex } = config.agentFolders
      const [cwd, session] = [join(home, 'kitchen'), join(home, 'session.jsonl')]
      await mkdir(cwd)
      const record = {
        type: 'user',
        uuid: 'a',
        parentUuid: null,
        sessionId: 'self-test',
        cwd,
        timestamp: new Date().toISOString(),
      }
      await writeFile(session, `${JSON.stringify({ ...record, message: { role: 'user', content: TOPIC } })}\n`)
      const { id } = await client.call('imports.open', { paths: [session] }, signal)
      for await (const { event } of client.events('imports.events', { import: id }, signal)) if (event === 'done') break
      const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('VIVIM_')))
      for (const file of [join(claudeCode, 'settings.json'), join(codex, 'hooks.json')])
        for (let tries = 1; !(await runHook(file, cwd, { ...inherited, ...env }, signal)).includes(TOPIC); tries++)
          if (tries === HOOK_TRIES) throw new Error('A hook printed no brief.')
    }),
  )
  await check(
    'MCP call',
    ['setup'],
    unlessUnavailable(async () => {
      const { configuredServer, serverLists } = await import('../../assistants/setup/server-entry.ts')
      const { tryServer } = await import('../commands/server/doctor-agents.ts')
      const { agentFolders, version } = hostOf()
      const [list] = serverLists(agentFolders, 'claude-code')
      const server = list && (await configuredServer(list))
      const failure = server ? await tryServer({ ...server, entry: { env } }, version) : 'Setup wrote no entry.'
      if (failure !== undefined) throw new Error(failure)
    }),
  )
}
