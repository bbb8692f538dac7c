/** `vivim setup`. It writes the programs' settings as the user who runs it, not as the node. */
import type { EventEmitter } from 'node:events'
import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import type { SetupOptions } from '../../../assistants/setup/setup.ts'
import { dataDirectoryOf } from '../../../config/config.ts'
import { assistantReads } from '../../../contract/api/fields.ts'
import { agentClients, agentNames, type Setup, type SetupPlan, setupTargets } from '../../../contract/api/library/agents.ts'
import { programNames } from '../../../contract/api/library/watching.ts'
import { START_AT_LOGIN } from '../../../contract/desktop/cli.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command, type ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { bytes, oneLine, pluralize } from '../../cli/format.ts'
import { firstSearch, waitForHistory } from '../../cli/imports/history.ts'
import { readsOf, readsOption } from '../../cli/limit-options.ts'
import { openLibrary } from '../../client/standby.ts'
import { storeState } from '../../secrets/lost-store.ts'
import { checkAgents } from '../server/doctor-agents.ts'

interface Choices {
  undo: boolean
  preview: boolean
  yes: boolean
  given: SetupOptions
}

const WARNING = 'sends what it reads to its provider.'
const READS = { sessions: 'your coding sessions', all: 'everything that is not private, including web chats' }
const CODEX_TRUST = 'Codex skips a new hook until you trust it. Start Codex, and choose VIVIM’s hook in /hooks.'

const nameOf = ({ target }: Setup): string => (target === 'command' ? 'The vivim command' : agentNames[target])
const pathsOf = ({ files }: Setup): string[] => [...new Set(files.map(({ path }) => oneLine(path)))]

async function confirm({ terminal, signal }: Context, warning: string): Promise<void> {
  if (!terminal.interactive) throw new VivimError('bad-request', 'Nothing was changed. Confirm with --yes.')
  const answer = await terminal.ask(`${warning}Make these changes? [y/N] `, signal)
  if (!/^y(es)?$/i.test(answer.trim())) throw new VivimError('cancelled', 'Nothing was changed.')
}

/** Asks what the new entries may read, unless an option has settled it. */
async function withReads(
  { terminal, signal }: Context,
  { given, yes }: Choices,
  programs: readonly Setup[],
): Promise<SetupOptions> {
  const added = programs.filter(({ target, reads }) => target !== 'command' && !reads)
  if (yes || given.reads || !terminal.interactive || added.length === 0) return given
  terminal.say(`What may ${added.map(nameOf).join(', ')} read?\n  1  ${READS.sessions}\n  2  ${READS.all}`)
  for (;;) {
    const answer = (await terminal.ask('Choose 1 or 2. [1] ', signal)).trim()
    if (['', '1', '2'].includes(answer)) return { ...given, readsIfNew: answer === '2' ? 'all' : 'sessions' }
  }
}

function sayAccess({ terminal }: Context, added: readonly Setup[]): void {
  for (const reads of assistantReads.options) {
    const names = added.filter((one) => one.reads === reads).map(nameOf)
    if (names.length > 0) terminal.say(`${names.join(', ')} can read ${READS[reads]}.`)
  }
  if (added.some(({ readsChosen }) => readsChosen === false))
    terminal.say('“vivim setup --reads sessions” limits that to your coding sessions.')
}

/** The steps that are left to the user. */
async function sayNextSteps(context: Context, added: readonly Setup[]): Promise<void> {
  const { terminal } = context
  if (terminal.json) return
  sayAccess(context, added)
  if (added.some(({ target, recall }) => target === 'codex' && recall)) terminal.say(CODEX_TRUST)
  if (process.versions['electron'] && added.some(({ target }) => target !== 'command'))
    terminal.say(
      'Assistants reach your library only while the VIVIM app runs. “vivim setup --at-login” starts it when you sign in.',
    )
}

function startAtLogin({ terminal, dataDirectory }: Context): ExitCode {
  const options = dataDirectory === dataDirectoryOf(undefined, {}) ? [] : [`--data=${dataDirectory}`]
  const events: EventEmitter = process
  if (!events.emit(START_AT_LOGIN, options))
    throw new VivimError('bad-request', '--at-login is for the desktop app’s command. This one works while VIVIM is closed.')
  terminal.report({ startAtLogin: true }, 'VIVIM now starts in the background when you sign in.')
  return 0
}

async function setUpOne(context: Context, name: string, choices: Choices): Promise<ExitCode> {
  const { undo, preview, yes } = choices
  const { terminal, config } = context
  const target = setupTargets.find((one) => one === name)
  if (!target) throw new VivimError('bad-request', `PROGRAM must be one of ${setupTargets.join(', ')}.`)
  const { applySetup, describeSetup } = await import('../../../assistants/setup/setup.ts')
  const planned = await describeSetup(config(), target, choices.given)
  if (planned.problem && !undo) throw new VivimError('bad-request', planned.problem)
  if (!terminal.json && undo) for (const path of pathsOf(planned)) terminal.print(`Remove VIVIM’s part of ${path}`)
  else if (!terminal.json)
    for (const { path, content } of planned.files) terminal.print(`Add to ${path}:\n\n${content.trimEnd()}\n`)
  if (preview) {
    if (terminal.json) terminal.printJson(planned)
    return 0
  }
  const given = undo ? choices.given : await withReads(context, choices, [planned])
  if (!yes && !undo) await confirm(context, target === 'command' ? '' : `The program ${WARNING} `)
  const done = await applySetup(config(), target, !undo, given)
  terminal.report(done, undo ? 'Removed.' : `Added. Restart the program. “vivim setup ${target} --undo” removes it.`)
  if (!undo) await sayNextSteps(context, [done])
  return 0
}

async function undoAll({ terminal, config }: Context, { preview, given }: Choices): Promise<ExitCode> {
  const { applySetup, describeSetup } = await import('../../../assistants/setup/setup.ts')
  const programs: Setup[] = []
  for (const client of agentClients) {
    const setup = await describeSetup(config(), client, given)
    if (!setup.installed) continue
    const failed = (error: unknown): Setup => ({ ...setup, problem: error instanceof VivimError ? error.detail : String(error) })
    const { problem: _, ...planned } = setup
    const done = preview ? planned : await applySetup(config(), client, false, given).catch(failed)
    programs.push(done)
    if (!terminal.json) terminal.print(`${nameOf(done)}: ${('problem' in done && done.problem) || pathsOf(done).join(', ')}`)
  }
  const kept = 'Your library stays, and so do the watched folders; “vivim watch” lists them.'
  terminal.report({ programs }, programs.length === 0 ? 'No program is set up.' : preview ? kept : `Removed. ${kept}`)
  return programs.some(({ problem }) => problem) ? 3 : 0
}

function planLines({ programs, folders }: SetupPlan, { given }: Choices, newStore: string | undefined): string[] {
  const keys =
    'Its keys go to the system’s keychain or, without one, behind a random passphrase in a file that only you can read.'
  const folderLine = ({ program, path, kind, sessions, bytes: size }: SetupPlan['folders'][number]): string =>
    kind === 'exports'
      ? `  Exports of web chats in ${oneLine(path)}; other files are ignored`
      : `  ${programNames[program]}: ${pluralize(sessions, 'session')} (${bytes(size)}) in ${oneLine(path)}`
  const added = `VIVIM’s tools${given.recall === false ? '' : ', a brief at the start of each session'} and a share command`
  return [
    ...(newStore ? [`Create an encrypted library in ${newStore}.`, `  ${keys}`] : []),
    ...(folders.length > 0 ? ['Import these, now and as they change:', ...folders.map(folderLine)] : []),
    `Add ${added} to:`,
    ...programs.map((one) => `  ${nameOf(one)}: ${one.problem ? `left out. ${one.problem}` : pathsOf(one).join(', ')}`),
    `Each program ${WARNING} Credentials that VIVIM recognises are removed first.`,
  ]
}

async function setUpAll(context: Context, choices: Choices): Promise<ExitCode> {
  const { terminal, signal, dataDirectory } = context
  const config = context.config()
  const { applyPlan, planSetup } = await import('../../../assistants/setup/setup-all.ts')
  const plan = await planSetup(config, choices.given)
  if (plan.programs.length === 0)
    throw new VivimError(
      'not-found',
      `None of ${Object.values(agentNames).join(', ')} has been used here. “vivim setup PROGRAM” adds one anyway.`,
    )
  const isNew = (await storeState(dataDirectory)) === 'new'
  if (!terminal.json) for (const line of planLines(plan, choices, isNew ? dataDirectory : undefined)) terminal.print(line)
  if (choices.preview) {
    if (terminal.json) terminal.printJson(plan)
    return 0
  }
  const given = await withReads(context, choices, plan.programs)
  if (!choices.yes) await confirm(context, '')

  // A passphrase that the user would have to type keeps the agents out while VIVIM is closed, so none is asked for.
  await using library = openLibrary(context, { serves: true, generate: true, unattended: isNew })
  // If the store does not open, nothing is changed.
  await library.use((node) => node.call('watching.list', {}, signal), true)
  const done = await applyPlan(config, plan, given, (folder) =>
    library.use((node) => node.call('watching.set', folder, signal), true),
  )
  const failures = await waitForHistory(context, library)
  const search = await library.use((node) => firstSearch(context, node), true)
  await library.release()

  const added = done.programs.filter(({ problem }) => !problem)
  // The programs' commands differ only in their limits, so one shows whether they get the keys.
  const findings = await checkAgents(
    config,
    agentClients.filter((client) => client === added[0]?.target),
  )
  const problems = [
    ...[...done.programs, ...done.folders].flatMap(({ problem }) => problem ?? []),
    ...failures,
    ...findings.flatMap(({ ok, what, remedy }) => (ok ? [] : `${what} ${remedy}`)),
  ]
  if (terminal.json) terminal.printJson({ ...done, search, problems })
  else {
    for (const problem of problems) terminal.print(`${terminal.bold('!!')}  ${oneLine(problem)}`)
    if (added.length > 0) terminal.say(`Added to ${added.map(nameOf).join(', ')}. Restart them. “vivim setup --undo” removes it.`)
    if (isNew) terminal.say('Write down your recovery phrase: “vivim account phrase” shows it.')
  }
  await sayNextSteps(context, added)
  return problems.length > 0 ? 3 : 0
}

export const setupCommand = command({
  name: 'setup',
  summary: 'lets your AI programs recall your conversations',
  words: '[PROGRAM]',
  most: 1,
  options: {
    'undo': { type: 'boolean', summary: 'removes what setup added' },
    'preview': { type: 'boolean', summary: 'shows the changes, and makes none' },
    'yes': { type: 'boolean', summary: 'skips the confirmation prompt' },
    'reads': { ...readsOption.reads, summary: 'lets them read only coding sessions, or all that is not private' },
    'no-recall': { type: 'boolean', summary: 'leaves out the brief at the start of each session' },
    'at-login': { type: 'boolean', summary: 'only makes the desktop app start when you sign in' },
  },
  examples: [
    ['setup', 'finds your agents, imports their history and adds VIVIM to each'],
    ['setup codex', 'only adds VIVIM to Codex'],
    ['setup codex --reads sessions', 'keeps your web chats from it'],
    ['setup claude-desktop --undo', 'removes it'],
  ],
  more: `PROGRAM is one of ${setupTargets.join(', ')}. “command” installs the vivim command itself. Exit code 3: something was left out.`,
  async run({ words: [name], values, context }) {
    if (values['at-login']) return startAtLogin(context)
    const { account, passphraseFile: file } = context
    // A pipe can be read only once.
    const passphraseFile = file && statSync(file, { throwIfNoEntry: false })?.isFile() ? resolve(file) : undefined
    const reads = readsOf(values.reads)
    const choices = { ...values, given: { account, passphraseFile, reads, recall: !values['no-recall'] } }
    if (name !== undefined) return await setUpOne(context, name, choices)
    return await (values.undo ? undoAll : setUpAll)(context, choices)
  },
})
