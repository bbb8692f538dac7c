/** `vivim watch`: manages auto-import folders. */
import { stat } from 'node:fs/promises'
import { resolve } from 'node:path'
import { type FolderSuggestion, programNames, type WatchedFolder } from '../../../contract/api/library/watching.ts'
import { catalogue, VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { bytes, oneLine, pluralize } from '../../cli/format.ts'
import type { NodeClient } from '../../client/client.ts'

const list = command({
  name: 'watch',
  summary: 'lists watched and suggested auto-import folders',
  examples: [['watch', 'shows each folder’s status']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { items } = await node.call('watching.list', {}, signal)
    const { items: suggestions } = await node.call('watching.suggest', {}, signal)
    if (terminal.json) {
      terminal.printJson({ items, suggestions })
      return 0
    }
    for (const item of items) for (const line of linesOf(item)) terminal.print(line)
    if (items.length === 0) terminal.say('No folder is watched.')
    for (const one of suggestions.filter(({ watched }) => !watched)) terminal.say(offerOf(one))
    if (items.length > 0 && !node.remote) terminal.say('Folders are scanned while the node runs (“vivim serve”).')
    return 0
  },
})

function linesOf({ path, kind, state, files, sessions, pending, trouble, failed }: WatchedFolder): string[] {
  const what = kind === 'sessions' ? pluralize(sessions, 'session') : `${pluralize(files, 'export')} imported`
  const waiting = pending > 0 ? `, ${pending} pending` : ''
  return [
    `${state.padEnd(9)}  ${oneLine(path)}  (${what}${waiting})`,
    ...(trouble ? [`           ${catalogue[trouble.code].title}`] : []),
    ...failed.map((one) => `           ${oneLine(one.path)}: ${catalogue[one.code].title}`),
  ]
}
const offerOf = ({ program, path, kind, sessions, bytes: size }: FolderSuggestion): string =>
  kind === 'sessions'
    ? `${programNames[program]} has ${pluralize(sessions, 'session')} (${bytes(size)}) in ${oneLine(path)}: “vivim watch add ${program}”`
    : `New exports in ${oneLine(path)} can be imported automatically: “vivim watch add ${program}”`

const add = command({
  name: 'watch add',
  summary: 'imports a folder and watches it for new files',
  words: 'FOLDER',
  least: 1,
  options: {
    exports: { type: 'boolean', summary: 'treats it as a downloads folder: imports new exports and ignores other files' },
    given: { type: 'boolean', summary: 'also imports exports already in a downloads folder' },
  },
  examples: [
    ['watch add claude-code', 'the sessions of Claude Code; “vivim watch” lists the other names'],
    ['watch add ~/work/sessions', 'session files in another folder and its subfolders'],
    ['watch add ~/Desktop --exports', 'exports that are saved there'],
  ],
  more: 'Folders are scanned while the node runs. Each auto-import is an ordinary import: “vivim imports undo ID” undoes it.',
  async run({ values, words: [text = ''], context: { terminal, signal, connect } }) {
    const named = await stat(resolve(text)).catch(() => undefined)
    await using node = await connect()
    const known = named ? undefined : await suggested(node, text, signal)
    if (!named && !known) throw new VivimError('not-found', `No folder: ${resolve(text)}`)
    const folder = known ?? { path: resolve(text), kind: values.exports ? ('exports' as const) : ('sessions' as const) }
    const added = await node.call('watching.set', { path: folder.path, kind: folder.kind, given: values.given ?? false }, signal)
    terminal.report(added, `${oneLine(added.path)} is watched${node.remote ? '' : ' while the node runs (“vivim serve”)'}.`)
    return 0
  },
})

async function suggested(node: NodeClient, program: string, signal: AbortSignal): Promise<FolderSuggestion | undefined> {
  if (!Object.hasOwn(programNames, program)) return undefined
  const { items } = await node.call('watching.suggest', {}, signal)
  const found = items.find((one) => one.program === program)
  if (!found) throw new VivimError('not-found', `This machine has no folder for ${program}.`)
  return found
}

const remove = command({
  name: 'watch remove',
  summary: 'stops watching a folder; imported conversations are kept',
  words: 'FOLDER',
  least: 1,
  examples: [['watch remove ~/.claude/projects', 'by its path, as “vivim watch” shows it']],
  async run({ words: [text = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const program = (await node.call('watching.suggest', {}, signal)).items.find((one) => one.program === text && one.watched)
    const path = program?.path ?? resolve(text)
    await node.call('watching.remove', { path }, signal)
    terminal.report({ path }, `${oneLine(path)} is no longer watched.`)
    return 0
  },
})

export const watchCommands = [list, add, remove]
