/** Adds VIVIM to an agent program's settings, or removes it. If any file cannot be edited, none is changed. */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { AssistantReads } from '../../contract/api/fields.ts'
import type { AgentClient, Setup, SetupTarget } from '../../contract/api/library/agents.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { AgentHost } from '../host.ts'
import { commandEdits } from './command-file.ts'
import { recallEdits } from './hooks.ts'
import { launcherOf } from './installed-copy.ts'
import { fromWsl, hostAt, otherFolders, rememberFolder } from './other-folders.ts'
import { type ConfiguredServer, configuredServer, readSettingsFile, serverLists, takeOption } from './server-entry.ts'
import { type Edit, type Entry, fileEdit, OWN_FILE_MARK, serverEdit } from './settings-edits.ts'
import { type Change, writeAll } from './write-all.ts'

export interface SetupOptions {
  account?: Did | undefined
  /** The program's own folder, if it is one that the user has added. */
  folder?: string | undefined
  /** An absolute path. */
  passphraseFile?: string | undefined
  /** False leaves out the brief at the start of a session, or removes it. */
  recall?: boolean
  /** Absent: an existing entry keeps its access. */
  reads?: AssistantReads | undefined
  /** The access of an entry that does not exist yet, unless `reads` is given. */
  readsIfNew?: AssistantReads | undefined
}

type Access = Pick<Setup, 'reads' | 'readsChosen' | 'limited'>

const DESCRIPTION = 'Draft a VIVIM share of this conversation'
const CONFIRMATION = 'Then tell me to review and confirm the draft under My shares in VIVIM. Do not send it yourself.'
const SESSION_PROMPT = `Call the draft_session_share tool of the vivim MCP server once. ${CONFIRMATION}`
const SNIPPET_PROMPT = `Save this conversation with the save_snippet tool of the vivim MCP server, and pass its id to draft_share. ${CONFIRMATION}`

/** Codex hides its variables from a server, unless they are named. These lead to the keys, the socket and its sessions. */
const CODEX_VARIABLES = ['CODEX_HOME', 'DBUS_SESSION_BUS_ADDRESS', 'XDG_CONFIG_HOME', 'XDG_RUNTIME_DIR']

/** The options of `vivim mcp`. What the user changed in an earlier entry stays, such as a `--tag` or a removed `--write`. */
function serverOptions(host: AgentHost, client: AgentClient, given: SetupOptions, earlier: readonly string[] | undefined) {
  const data = takeOption(takeOption(earlier ?? ['--write'], '--client').rest, '--data')
  const store = ['--data', host.dataDirectory]
  let { rest } = data
  for (const [name, chosen] of [
    ['--account', given.account],
    ['--passphrase-file', given.passphraseFile],
  ] as const) {
    const taken = takeOption(rest, name)
    const value = chosen ?? (data.value === host.dataDirectory ? taken.value : undefined)
    if (value !== undefined) store.push(name, value)
    rest = taken.rest
  }
  const reads = given.reads ?? (earlier ? undefined : given.readsIfNew)
  if (reads) rest = [...takeOption(rest, '--reads').rest, '--reads', reads]
  const write = rest.includes('--write') ? ['--write'] : []
  return { store, all: [...write, '--client', client, ...store, ...rest.filter((word) => word !== '--write')] }
}

/** Of several entries, the one that reads most decides. */
function accessOf(entries: readonly (readonly string[])[]): Access {
  if (entries.length === 0) return {}
  const values = entries.map((options) => takeOption(options, '--reads').value)
  return {
    reads: values.every((one) => one === 'sessions') ? 'sessions' : 'all',
    readsChosen: !values.includes(undefined),
    limited: entries.every((options) => options.some((word) => /^--(?:tag|project)(?:=|$)/.test(word))),
  }
}

function serverEntry(client: AgentClient, line: readonly string[], earlier: Entry = {}): Entry {
  const [command, ...args] = line
  if (client === 'opencode') return { ...earlier, type: 'local', command: line }
  return { ...earlier, command, args, ...(client === 'codex' && { env_vars: earlier['env_vars'] ?? CODEX_VARIABLES }) }
}

function shareEdit(folders: AgentHost['agentFolders'], client: AgentClient): Edit | undefined {
  const markdown = (path: string, fields = ''): Edit =>
    fileEdit(path, `---\n# ${OWN_FILE_MARK}\n${fields}description: ${DESCRIPTION}\n---\n\n${SESSION_PROMPT}\n`)
  switch (client) {
    case 'codex':
      return markdown(join(folders.codex, 'skills', 'vivim-share', 'SKILL.md'), 'name: vivim-share\n')
    case 'claude-code':
      return markdown(join(folders.claudeCode, 'commands', 'vivim-share.md'))
    case 'gemini-cli':
      return fileEdit(
        join(folders.gemini, 'commands', 'vivim-share.toml'),
        `# ${OWN_FILE_MARK}\ndescription = "${DESCRIPTION}"\nprompt = "${SESSION_PROMPT}"\n`,
      )
    case 'opencode':
      return markdown(join(folders.opencode, 'commands', 'vivim-share.md'))
    case 'cursor':
      return fileEdit(join(folders.cursor, 'commands', 'vivim-share.md'), `${SNIPPET_PROMPT}\n\n<!-- ${OWN_FILE_MARK} -->\n`)
    case 'claude-desktop':
      return undefined
  }
}

interface Edits {
  edits: Edit[]
  /** The first is where the hook belongs. It is removed from the others. */
  hooks: Edit[]
  before?: Access
  after?: Access
}

async function editsOf(
  host: AgentHost,
  target: SetupTarget,
  given: SetupOptions,
  report: (path: string, error: unknown) => void,
): Promise<Edits> {
  if (target === 'command') return { edits: commandEdits(host), hooks: [] }
  const command = fromWsl(host, target)?.command ?? host.cliCommand
  const edits: Edit[] = []
  let hooks: Edit[] = []
  const [before, after]: [string[][], string[][]] = [[], []]
  for (const list of serverLists(host.agentFolders, target)) {
    const earlier: ConfiguredServer | undefined = await configuredServer(list).catch((error) => void report(list.path, error))
    const { all, store } = serverOptions(host, target, given, earlier?.options)
    edits.push(serverEdit(list, serverEntry(target, [...command, 'mcp', ...all], earlier?.entry)))
    hooks = await recallEdits(host, target, store)
    if (earlier) before.push(earlier.options)
    after.push(all)
  }
  const share = shareEdit(host.agentFolders, target)
  return { edits: [...edits, ...(share ? [share] : []), ...hooks], hooks, before: accessOf(before), after: accessOf(after) }
}

/** Whether the program has been used on this computer. */
function isFound({ agentFolders: folders }: AgentHost, target: SetupTarget): boolean {
  if (target === 'command') return false
  const signs = {
    'codex': [folders.codex],
    'claude-code': [folders.claudeCode, folders.claudeCodeSettings],
    'gemini-cli': [join(folders.gemini, 'settings.json'), join(folders.gemini, 'tmp')],
    'opencode': [folders.opencode, folders.opencodeData],
    'cursor': [folders.cursor],
    'claude-desktop': serverLists(folders, 'claude-desktop').map(({ path }) => dirname(path)),
  }
  return signs[target].some((path) => existsSync(path))
}

async function plan(own: AgentHost, target: SetupTarget, given: SetupOptions, on: boolean) {
  const { folder } = given
  const host = { ...hostAt(own, target, folder), cliCommand: launcherOf(own) }
  const setup: Setup = { target, ...(folder && { folder }), found: isFound(host, target), installed: false, files: [] }
  const cliProblem = own.cliProblem?.[target === 'command' ? 'terminal' : 'agents']
  if (on && cliProblem) setup.problem = cliProblem
  const report = (path: string, error: unknown): void => {
    setup.problem = `${path} ${error instanceof Error ? error.message : 'cannot be edited'}. Nothing was changed.`
  }
  const { edits, hooks, ...access } = await editsOf(host, target, given, report)
  /** One file can have both the servers and the hooks. */
  const changes = new Map<string, Change>()
  let isHookChanged = false
  for (const edit of edits) {
    const isHook = hooks.includes(edit)
    const isWanted = !isHook || (edit === hooks[0] && given.recall !== false)
    if (isWanted) setup.files.push({ path: edit.path, content: edit.content })
    try {
      const earlier = changes.get(edit.path)
      const text = earlier ? earlier.after : await readSettingsFile(edit.path)
      if (isHook) setup.recall ||= edit.has(text)
      setup.installed ||= edit.has(text)
      const after = edit.apply(text, on && isWanted)
      if (after === text) continue
      changes.set(edit.path, { ...edit, before: earlier ? earlier.before : text, after })
      isHookChanged ||= isHook && isWanted
    } catch (error) {
      report(edit.path, error)
    }
  }
  const recall = on && given.recall !== false
  const done: Setup = {
    ...setup,
    ...(on && access.after),
    installed: on,
    ...(hooks.length > 0 && { recall }),
    ...(recall && setup.recall && isHookChanged && { hookChanged: true }),
  }
  return { setup: { ...setup, ...access.before }, changes: [...changes.values()], done }
}

export const describeSetup = async (host: AgentHost, target: SetupTarget, given: SetupOptions = {}): Promise<Setup> =>
  (await plan(host, target, given, true)).setup

/** The programs in the folders that the user has added. */
export const describeOthers = async (host: AgentHost, given: SetupOptions = {}): Promise<Setup[]> =>
  await Promise.all((await otherFolders(host)).map(({ target, folder }) => describeSetup(host, target, { ...given, folder })))

/** The caller has installed the copy that the entries name. Error: `bad-request`, which names the file that cannot be edited. */
export async function applySetup(host: AgentHost, target: SetupTarget, on: boolean, given: SetupOptions = {}): Promise<Setup> {
  const { setup, changes, done } = await plan(host, target, given, on)
  if (setup.problem) throw new VivimError('bad-request', setup.problem)
  if (on && !given.folder) await rememberFolder(host, target)
  await writeAll(changes)
  return done
}
