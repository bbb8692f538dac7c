/** `--self-test`: starts the whole app on a temporary library and profile, prints a report, and exits. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { app, BrowserWindow, utilityProcess } from 'electron'
import { attempt } from '../../node-core/contract/attempt.ts'
import { APP_PLACE } from '../../node-core/contract/desktop/cli.ts'
import { createChecker, formatSelfTest, type PartResult, selfTestReport } from '../../node-core/contract/self-test.ts'
import { createApp, type SystemServices } from '../app.ts'
import { checkOsKeychain } from '../keys/self-test.ts'
import { createLaunchQueue } from '../lifetime/launch-queue.ts'
import { serveHelperProcesses } from '../node/helper-processes.ts'
import { runPage } from './running-page.ts'

const POLL_MS = 100
const MCP_REQUESTS = [
  {
    id: 1,
    method: 'initialize',
    params: { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'self-test', version: '1' } },
  },
  { method: 'notifications/initialized' },
  { id: 2, method: 'tools/call', params: { name: 'search', arguments: { query: 'anything' } } },
]

/** Moves the app's profile to a temporary folder, and returns that folder. Call it before Electron is ready. */
export function prepareSelfTest(): string {
  const folder = mkdtempSync(join(tmpdir(), 'vivim-self-test-'))
  app.setPath('userData', folder)
  // Chromium would otherwise read the real profile's cookie key from the keychain.
  app.commandLine.appendSwitch('use-mock-keychain')
  app.commandLine.appendSwitch('password-store', 'basic')
  return folder
}

/** The words that start the app as the CLI, with a temporary profile and the switches that this process needed. */
function cliOf(variables: NodeJS.ProcessEnv, folder: string): string[] {
  const [program = '', ...words] = variables['VIVIM_APP_CLI']?.split('\n') ?? []
  const switches = [`--user-data-dir=${join(folder, 'cli')}`, ...process.argv.filter((one) => one === '--no-sandbox')]
  return [program, ...process.execArgv, ...words.toSpliced(-2, 0, ...switches)]
}

/** Runs `vivim self-test` in a utility process, which is where the app's node runs. */
async function testInUtilityProcess(env: NodeJS.ProcessEnv, signal: AbortSignal): Promise<PartResult[]> {
  const entry = join(import.meta.dirname, '../node/vivim.js')
  const child = utilityProcess.fork(entry, ['self-test', '--json'], {
    serviceName: 'VIVIM self-test',
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  child.on('error', () => undefined)
  child.stderr?.resume()
  serveHelperProcesses(child, entry)
  const exited = new Promise<number>((resolve) => child.once('exit', resolve))
  signal.addEventListener('abort', () => child.kill())
  const lines = child.stdout && createInterface({ input: child.stdout })
  // Electron does not always end the stream when the process exits.
  void exited.then(() => setTimeout(1000)).then(() => lines?.close())
  for await (const line of lines ?? []) {
    const { data } = selfTestReport.safeParse(attempt(() => JSON.parse(line)))
    if (data) return data.parts
  }
  throw new Error(`The process ended with code ${await exited}, without a report.`)
}

/** The welcome appears only after the page has asked the node whether the library is empty. */
async function waitForWelcome(signal: AbortSignal): Promise<void> {
  const isShown = `location.pathname === '/welcome' && document.querySelector('main h1') !== null`
  for (;;) {
    for (const window of BrowserWindow.getAllWindows())
      if (window.isVisible() && (await window.webContents.executeJavaScript(isShown).catch(() => false))) return
    await setTimeout(POLL_MS, undefined, { signal })
  }
}

/** Starts the app's executable as an agent program would, and has it search the running node. */
async function speakMcp(command: readonly string[], folder: string, env: NodeJS.ProcessEnv, signal: AbortSignal): Promise<void> {
  const [program = '', ...words] = command
  const args = [...words, 'mcp', '--data', join(folder, 'library')]
  const child = spawn(program, args, { env, signal, stdio: ['pipe', 'pipe', 'ignore'] })
  const exited = once(child, 'exit').catch(() => undefined)
  child.stdin.on('error', () => undefined)
  for (const request of MCP_REQUESTS) child.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...request })}\n`)
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      const reply = attempt(() => JSON.parse(line))
      if (reply?.id !== 2) continue
      if (reply.result && !reply.result.isError) return
      throw new Error(`The search failed: ${reply.error?.message ?? reply.result?.content?.[0]?.text}`)
    }
    throw new Error('The server ended without an answer.')
  } finally {
    child.stdin.end()
    await exited
  }
}

/** `variables` is the process's own environment. The user's settings are removed from it, because the node inherits it. */
export async function runSelfTest(
  folder: string,
  args: readonly string[],
  variables: NodeJS.ProcessEnv,
  { now, random }: Pick<SystemServices, 'now' | 'random'>,
): Promise<void> {
  const original = { ...variables }
  for (const name of Object.keys(variables)) if (/^VIVIM_(?!APP_CLI$)/i.test(name)) delete variables[name]
  const { check, parts, report } = createChecker({ now, privateFolders: [tmpdir(), homedir(), app.getAppPath()] })
  await app.whenReady()

  const cli = cliOf(variables, folder)
  const env = { ...variables, ...(original[APP_PLACE] && { [APP_PLACE]: original[APP_PLACE] }), VIVIM_APP_CLI: cli.join('\n') }
  await check('utility process', [], async (signal) => void parts.push(...(await testInUtilityProcess(env, signal))))
  await check('keychain in the app', [], () => checkOsKeychain(random))
  let hasStarted = false
  /** A run that the user ends early has not passed. */
  let exitCode = 1
  function exit(): void {
    // Closing still writes to the profile. Windows may keep its open files.
    process.once('exit', () => attempt(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 })))
    app.exit(exitCode)
  }
  await check('window', ['node'], async (signal) => {
    const passphraseFile = join(folder, 'passphrase')
    writeFileSync(passphraseFile, random(16).toHex(), { mode: 0o600 })
    const options = { data: join(folder, 'library'), port: 0, passphraseFile }
    const services = { now, random, environment: variables, restart() {} }
    createApp(options, { files: [], links: [], show: 'library' }, createLaunchQueue(), services)
    hasStarted = true
    // The app prevents this event until its node has stopped.
    app.on('will-quit', (event) => event.defaultPrevented || exit())
    await waitForWelcome(signal)
  })
  await check('running page', ['window'], runPage)
  await check('MCP', ['window'], async (signal) => {
    if (variables['PORTABLE_EXECUTABLE_FILE'])
      return { unavailable: 'The portable app gets no standard input. Install VIVIM to use it from agent programs.' }
    await speakMcp(cli, folder, original, signal)
    return undefined
  })

  const result = report(app.getVersion(), `${process.platform} ${process.arch}, Electron ${process.versions.electron}`)
  const text = `${formatSelfTest(result)}\n`
  const { values } = parseArgs({ args: [...args], strict: false, options: { report: { type: 'string' } } })
  const file = values['report']
  const isWritten = typeof file !== 'string' || attempt(() => writeFileSync(file, text) === undefined)
  await new Promise((resolve) => process.stdout.write(isWritten ? text : `${text}The report could not be saved.\n`, resolve))
  exitCode = result.ok && isWritten ? 0 : 1
  if (hasStarted) app.quit()
  else exit()
}
