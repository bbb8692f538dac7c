/** `vivim setup`. It writes the programs' settings as the user who runs it, not as the node. */

import type { EventEmitter } from 'node:events'
import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { dataDirectoryOf } from '../../../config/config.ts'
import { agentClients, agentNames, type Setup, setupTargets } from '../../../contract/api/library/agents.ts'
import { BACKLOG_SESSIONS } from '../../../contract/api/library/watching.ts'
import { START_AT_LOGIN } from '../../../contract/desktop/cli.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command, type ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { oneLine } from '../../cli/format.ts'
import { firstSearch, waitForHistory } from '../../cli/imports/history.ts'
import { readsOf, readsOption } from '../../cli/limit-options.ts'
import {
  asksToKeepOn,
  type Choices,
  confirm,
  FILES_UNASKED,
  nameOf,
  offersMemory,
  pathsOf,
  planLines,
  printAdditions,
  sayNextSteps,
  WARNING,
  withReads,
} from '../../cli/setup/messages.ts'
import { followMovedHome } from '../../cli/setup/moved-home.ts'
import { openLibrary } from '../../client/library.ts'
import { storeState } from '../../secrets/lost-store.ts'
import { checkAgents } from '../server/doctor-agents.ts'

const BY_HAND = 'You can add the text above to the files yourself.'
const CONTINUES =
  'Your newest sessions are in. The older ones are imported in the background, and a backup has them only after that. “vivim imports” shows the progress.'

const loadInstallation = () => import('../../cli/setup/installation.ts')

/** A passphrase that the user would have to type keeps agents and the service out, so a new library asks for none. */
async function openOrCreate(context: Context, isForService = false) {
  const isNew = (await storeState(context.dataDirectory)) === 'new'
  const library = openLibrary(context, { generate: true, unattended: isNew || isForService })
  await library.use((node) => node.call('watching.list', {}, context.signal), true)
  return library
}

/** The desktop app starts itself at login. The standalone command installs a service. Returns what to tell the user. */
async function startAtLogin(context: Context, { given }: Choices): Promise<string[]> {
  const { dataDirectory } = context
  const events: EventEmitter = process
  if (events.emit(START_AT_LOGIN, dataDirectory === dataDirectoryOf(undefined, {}) ? [] : [`--data=${dataDirectory}`]))
    return ['VIVIM now starts in the background when you sign in.']
  return await (await loadInstallation()).keepOn(context, given.passphraseFile, async () =>
    (await openOrCreate(context, true)).release(),
  )
}

async function setUpLogin(context: Context, choices: Choices): Promise<ExitCode> {
  const { terminal } = context
  const config = context.config()
  const { assertCanKeepOn, installProgram, removeService, servicePath } = await loadInstallation()
  const isDesktop = process.listenerCount(START_AT_LOGIN) > 0
  if (isDesktop && (choices.undo || choices.preview))
    throw new VivimError('bad-request', 'Change “Start VIVIM at login” in the app’s settings.')
  if (choices.preview)
    terminal.report({ service: servicePath(config) }, `${choices.undo ? 'Remove' : 'Write'} ${servicePath(config)}`)
  else if (choices.undo) {
    await removeService(config)
    terminal.report({ startAtLogin: false }, 'VIVIM no longer starts when you sign in.')
  } else {
    if (!isDesktop) await assertCanKeepOn(config)
    const notes = await installProgram(config, { keepsCommand: true })
    terminal.report({ startAtLogin: true }, [...(await startAtLogin(context, choices)), ...notes].join('\n'))
  }
  return 0
}

async function setUpOne(context: Context, name: string, choices: Choices): Promise<ExitCode> {
  const { undo, preview, yes } = choices
  const { terminal } = context
  const config = context.config()
  const target = setupTargets.find((one) => one === name)
  if (!target) throw new VivimError('bad-request', `PROGRAM must be one of ${setupTargets.join(', ')}.`)
  const { applySetup, describeSetup } = await import('../../../assistants/setup/setup.ts')
  const { installLines, installProgram } = await loadInstallation()
  const planned = await describeSetup(config, target, choices.given)
  if (!terminal.json && undo) for (const path of pathsOf(planned)) terminal.print(`Remove VIVIM’s part of ${path}`)
  else if (!terminal.json && !(planned.problem && config.cliProblem?.agents)) {
    for (const line of installLines(config)) terminal.print(line)
    printAdditions(context, planned)
  }
  if (planned.problem && !undo) throw new VivimError('bad-request', planned.problem)
  if (preview) {
    if (terminal.json) terminal.printJson(planned)
    return 0
  }
  const given = undo ? choices.given : await withReads(context, choices, [planned])
  if (!yes && !undo) await confirm(context, target === 'command' ? '' : `The program ${WARNING} `)
  const notes = undo ? [] : await installProgram(config, { keepsCommand: target !== 'command' })
  const done = await applySetup(config, target, !undo, given).catch(async (error: unknown) => {
    if (undo || terminal.json) throw error
    // The answer about what it may read changes the entry.
    if (given !== choices.given) printAdditions(context, await describeSetup(config, target, given))
    terminal.say(BY_HAND)
    throw error
  })
  if (!undo && choices.atLogin) notes.push(...(await startAtLogin(context, choices)))
  const restart = target === 'command' ? '' : 'Restart the program. '
  terminal.report(done, undo ? 'Removed.' : `Added. ${restart}“vivim setup ${target} --undo” removes it.`)
  if (!undo) sayNextSteps(context, [done], notes)
  return 0
}

async function undoAll({ terminal, config: read }: Context, { preview, given }: Choices): Promise<ExitCode> {
  const config = read()
  const { applySetup, describeOthers, describeSetup } = await import('../../../assistants/setup/setup.ts')
  const { reasonOf } = await import('../../../assistants/setup/setup-all.ts')
  const { uninstall } = await loadInstallation()
  const own = await Promise.all(agentClients.map((client) => describeSetup(config, client, given)))
  const programs: Setup[] = []
  for (const { problem: _, ...setup } of [...own, ...(await describeOthers(config))].filter(({ installed }) => installed)) {
    const failed = (error: unknown): Setup => ({ ...setup, problem: reasonOf(error) })
    const done: Setup = preview ? setup : await applySetup(config, setup.target, false, { folder: setup.folder }).catch(failed)
    programs.push(done)
    if (!terminal.json) terminal.print(`${nameOf(done)}: ${done.problem ?? pathsOf(done).join(', ')}`)
  }
  const { removed, problems } = await uninstall(config, { preview, isStillNamed: programs.some(({ problem }) => problem) })
  if (!terminal.json) for (const line of [...removed, ...problems]) terminal.print(oneLine(line))
  const kept = 'Your library stays, and so do the watched folders.'
  const outcome = problems.length > 0 ? 'Not everything was removed.' : 'Removed.'
  const isEmpty = programs.length + removed.length + problems.length === 0
  const summary = isEmpty ? 'No program is set up.' : preview ? kept : `${outcome} ${kept}`
  terminal.report({ programs, removed, problems }, summary)
  return problems.length > 0 ? 3 : 0
}

async function setUpAll(context: Context, choices: Choices): Promise<ExitCode> {
  const { terminal, signal, dataDirectory } = context
  const config = context.config()
  const { applyPlan, planSetup, reasonOf } = await import('../../../assistants/setup/setup-all.ts')
  const { describeSetup } = await import('../../../assistants/setup/setup.ts')
  const { installLines, installProgram, mayOfferService } = await loadInstallation()
  const plan = await planSetup(config, choices.given)
  // Scripts rely on this error's exit code. A person who is asked first can install VIVIM without an agent.
  const asksFirst = terminal.interactive && !terminal.json && !choices.yes && !choices.preview
  if (plan.programs.length === 0 && !choices.atLogin && !asksFirst)
    throw new VivimError(
      'not-found',
      `None of ${Object.values(agentNames).join(', ')} has been used here. “vivim setup PROGRAM” adds one anyway, and “vivim setup command” installs only VIVIM.`,
    )
  const isNew = (await storeState(dataDirectory)) === 'new'
  if (!terminal.json)
    for (const line of [...installLines(config), ...planLines(plan, choices, isNew ? dataDirectory : undefined)])
      terminal.print(line)
  if (choices.preview) {
    if (terminal.json) terminal.printJson(plan)
    return 0
  }
  const given = await withReads(context, choices, plan.programs)
  const atLogin =
    choices.atLogin || (!choices.yes && terminal.interactive && (await mayOfferService(context)) && (await asksToKeepOn(context)))
  if (!choices.yes) await confirm(context, '')

  // If the store does not open, nothing is changed.
  await using library = await openOrCreate(context)
  const notes = await installProgram(config)
  await library.use((node) => followMovedHome(context, node), true)
  if (asksFirst && plan.folders.some(({ files }) => files >= BACKLOG_SESSIONS)) await library.moveToBackground()
  const done = await applyPlan(config, plan, given, (folder) =>
    library.use((node) => node.call('watching.set', folder, signal), true),
  )
  const added = done.programs.filter(({ problem }) => !problem)
  if (added.length > 0 && !terminal.json)
    terminal.say(
      `Added to ${added.map(nameOf).join(', ')}. Restart ${added.length === 1 ? 'it' : 'them'}. “vivim setup --undo” removes it.`,
    )
  const { failures, missing, continues } = await waitForHistory(context, library, asksFirst)
  notes.push(...missing)
  if (continues) notes.push(CONTINUES)
  await library
    .use(async (node) => {
      const { state, found } = await node.call('memory.files', {}, signal)
      if (state !== 'unasked') return
      if (offersMemory(plan.programs, choices.yes)) await node.call('memory.keep-files', { on: true }, signal)
      else if (found.length > 0) notes.push(FILES_UNASKED)
    }, true)
    .catch((error: unknown) => failures.push(reasonOf(error)))
  const search = await library.use((node) => firstSearch(context, node), true)
  const { protectLibrary } = await import('../../cli/setup/protection.ts')
  notes.push(...(await library.use((node) => protectLibrary(context, node, asksFirst), true)))
  await library.release()
  notes.push(...(await (await import('../../cli/setup/update.ts')).offerDailyCheck(context, asksFirst)))

  if (atLogin)
    await startAtLogin(context, choices).then(
      (said) => notes.push(...said),
      (error: unknown) => failures.push(reasonOf(error)),
    )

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
  if (terminal.json) terminal.printJson({ ...done, search, problems, notes })
  else {
    const unwritten = config.cliProblem?.agents ? [] : done.programs.filter(({ problem }) => problem)
    for (const { target, folder } of unwritten) printAdditions(context, await describeSetup(config, target, { ...given, folder }))
    if (unwritten.length > 0) terminal.print(BY_HAND)
    for (const problem of problems) terminal.print(`${terminal.bold('!!')}  ${oneLine(problem)}`)
    terminal.say('Claude’s and ChatGPT’s own apps can connect too: “vivim setup connector”.')
  }
  sayNextSteps(context, added, notes)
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
    'at-login': { type: 'boolean', summary: 'keeps VIVIM on: starts it whenever you sign in' },
  },
  examples: [
    ['setup', 'finds your agents, imports their history and adds VIVIM to each'],
    ['setup codex', 'only adds VIVIM to Codex'],
    ['setup codex --reads sessions', 'keeps your web chats from it'],
    ['setup --at-login', 'only installs the service; with --yes, after the rest'],
    ['setup --undo', 'removes it all; your library and connected apps stay'],
  ],
  more: `PROGRAM is one of ${setupTargets.join(', ')}. “command” installs only the vivim command. Exit code 3: something was left out.`,
  async run({ words: [name], values, context }) {
    const { account, passphraseFile: file } = context
    // A pipe can be read only once.
    const passphraseFile = file && statSync(file, { throwIfNoEntry: false })?.isFile() ? resolve(file) : undefined
    const reads = readsOf(values.reads)
    const choices = {
      ...values,
      atLogin: values['at-login'],
      given: { account, passphraseFile, reads, recall: !values['no-recall'] },
    }
    if (name !== undefined) return await setUpOne(context, name, choices)
    if (choices.atLogin && (values.undo || !values.yes)) return await setUpLogin(context, choices)
    return await (values.undo ? undoAll : setUpAll)(context, choices)
  },
})
