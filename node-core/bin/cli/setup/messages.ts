/** The questions and messages of `vivim setup`. */
import type { SetupOptions } from '../../../assistants/setup/setup.ts'
import { assistantReads } from '../../../contract/api/fields.ts'
import { agentNames, type Setup, type SetupPlan } from '../../../contract/api/library/agents.ts'
import { programNames } from '../../../contract/api/library/watching.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Context } from '../context.ts'
import { bytes, oneLine, pluralize } from '../format.ts'

export interface Choices {
  undo: boolean
  preview: boolean
  yes: boolean
  atLogin: boolean
  given: SetupOptions
}

export const WARNING = 'sends what it reads to its provider.'
const READS = { sessions: 'your coding sessions', all: 'everything that is not private, including web chats' }

export const FILES_UNASKED = 'Your agents have memory files, which VIVIM has not read. “vivim memory files on” keeps them.'
const MEMORY = 'Keep the agents’ memory files and personal instructions too, unless you have turned that off.'

/** `--yes` does not answer for a user who set up an agent earlier, and so was never asked. */
export const offersMemory = (programs: readonly Setup[], yes: boolean): boolean =>
  programs.length > 0 && !(yes && programs.some(({ installed }) => installed))

export const nameOf = ({ target, folder }: Setup): string =>
  target === 'command' ? 'The vivim command' : `${agentNames[target]}${folder ? ` in ${oneLine(folder)}` : ''}`
export const pathsOf = ({ files }: Setup): string[] => [...new Set(files.map(({ path }) => oneLine(path)))]

export function printAdditions({ terminal }: Context, { files }: Setup): void {
  for (const { path, content } of files) terminal.print(`Add to ${path}:\n\n${content.trimEnd()}\n`)
}

export async function asksToKeepOn({ terminal, signal }: Context): Promise<boolean> {
  const question = 'Keep VIVIM on? It then starts when you sign in, so that friends’ posts arrive. [y/N] '
  return /^y(es)?$/i.test((await terminal.ask(question, signal)).trim())
}

export async function confirm({ terminal, signal }: Context, warning: string): Promise<void> {
  if (!terminal.interactive) throw new VivimError('bad-request', 'Nothing was changed. Confirm with --yes.')
  const answer = await terminal.ask(`${warning}Make these changes? [y/N] `, signal)
  if (!/^y(es)?$/i.test(answer.trim())) throw new VivimError('cancelled', 'Nothing was changed.')
}

/** Asks what the new entries may read, unless an option has settled it. */
export async function withReads(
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
export function sayNextSteps(context: Context, added: readonly Setup[], notes: readonly string[]): void {
  const { terminal } = context
  if (terminal.json) return
  sayAccess(context, added)
  const codex = added.filter(({ target, recall }) => target === 'codex' && recall)
  const why = codex.some(({ hookChanged }) => hookChanged)
    ? 'The hook has changed, so Codex must trust it again.'
    : 'Codex skips a new hook until you trust it.'
  if (codex.length > 0) terminal.say(`${why} Start Codex, and choose VIVIM’s hook in /hooks.`)
  if (added.some(({ target, recall }) => target === 'cursor' && recall))
    terminal.say('Cursor’s editor may drop the brief. Its CLI gets it, and the tools work in both.')
  for (const note of notes) terminal.say(note)
  if (process.versions['electron'] && added.some(({ target }) => target !== 'command'))
    terminal.say(
      'Assistants reach your library only while the VIVIM app runs. “vivim setup --at-login” starts it when you sign in.',
    )
}

export function planLines({ programs, folders }: SetupPlan, { given, yes }: Choices, newStore: string | undefined): string[] {
  const keys =
    'Its keys go to the system’s keychain or, without one, behind a random passphrase in a file that only you can read.'
  const joining = 'Already have an account? “vivim restore FOLDER” or “vivim device add-node LINK” brings it here, also later.'
  const folderLine = ({ program, path, kind, sessions, bytes: size }: SetupPlan['folders'][number]): string =>
    kind === 'exports'
      ? `  Exports of web chats in ${oneLine(path)}; other files are ignored. Agents read an export only once you allow it.`
      : `  ${programNames[program]}: ${pluralize(sessions, 'session')} (${bytes(size)}) in ${oneLine(path)}`
  const added = `VIVIM’s tools${given.recall === false ? '' : ', a brief at the start of each session'} and a share command`
  const library = [
    ...(newStore ? [`Create an encrypted library in ${newStore}.`, `  ${keys}`, `  ${joining}`] : []),
    ...(folders.length > 0 ? ['Import these, now and as they change:', ...folders.map(folderLine)] : []),
  ]
  if (programs.length === 0) return [...library, 'No coding agent was found. Run setup again once you have used one.']
  return [
    ...library,
    ...(offersMemory(programs, yes) ? [MEMORY] : []),
    `Add ${added} to:`,
    ...programs.map((one) => `  ${nameOf(one)}: ${one.problem ? `left out. ${one.problem}` : pathsOf(one).join(', ')}`),
    `Each program ${WARNING} Credentials that VIVIM recognises are removed first.`,
  ]
}
