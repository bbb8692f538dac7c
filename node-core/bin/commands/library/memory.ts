/** `vivim memory`: lists and shows assistants' memories, and edits the notes that the user writes for them. */
import { createReadStream } from 'node:fs'
import {
  type AboutReaders,
  aboutReaders,
  MAX_NOTE_CHARACTERS,
  type Memory,
  type MemoryFiles,
  type MemoryNotes,
} from '../../../contract/api/library/memory.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { sourceFacts } from '../../../contract/library/sources.ts'
import { type Command, command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { day, escapeControls, number, oneLine, truncate } from '../../cli/format.ts'
import { pipedText } from '../../cli/piped.ts'
import { agrees } from '../../cli/questions.ts'
import { FILES_UNASKED } from '../../cli/setup/messages.ts'
import { parseConversation } from '../../cli/values/ids.ts'
import { oneOf, validators } from '../../cli/values/validators.ts'
import { findProject } from './projects.ts'

const READERS: Record<Memory['access'], string> = {
  'private': 'private',
  'private-project': 'private, because of a private project',
  'sessions': 'open to assistants',
  'all': 'open to assistants that read web chats',
  'chats': 'open to whoever reads those chats',
}
const ABOUT_READERS: Record<AboutReaders, string> = {
  'every': 'every assistant that is not limited to tags or projects',
  'web-chats': 'assistants that may read all your web chats',
  'none': 'no assistant',
}
const SKIPPED: Record<MemoryFiles['skipped'][number]['reason'], string> = {
  'too-large': 'it is larger than 256 KB',
  'binary': 'it is not UTF-8 text',
  'link': 'it is a link',
  'unreadable': 'it cannot be read',
  'deleted': 'you deleted its copy',
  'too-many': 'it and the later files exceed the limit of 2,000',
}
const TOO_LONG = `A note can have ${number(MAX_NOTE_CHARACTERS)} characters.`

function describe({ id, source, kind, title, project, date, file, access }: Memory): string {
  const assistant = sourceFacts.find((one) => one.source === source)?.name
  const facts = [
    assistant,
    project?.name,
    title && title !== project?.name ? title : kind,
    file?.computer,
    day(date),
    READERS[access],
  ]
  return `${id}  ${oneLine(facts.filter(Boolean).join(' · '))}`
}

const noteLines = ({ about, projects }: MemoryNotes): string[] =>
  [
    { label: `About me, for ${ABOUT_READERS[about.readers]}`, text: about.text },
    ...projects.map((one) => ({
      label: `Note for ${one.name ?? one.project}${one.private ? ' (private)' : ''}`,
      text: one.text,
    })),
  ].flatMap(({ label, text }) => (text ? `${oneLine(label)}: ${truncate(oneLine(text), 60)}` : []))

function fileLines({ state, found, skipped }: MemoryFiles): string[] {
  if (state !== 'unasked') return skipped.map(({ path, reason }) => `Skipped ${oneLine(path)}: ${SKIPPED[reason]}.`)
  return found.length > 0 ? [FILES_UNASKED] : []
}

/** No option skips the question, because an agent could pass that option. */
async function confirm(context: Context, shown: string, question: string): Promise<void> {
  if (!context.terminal.interactive)
    throw new VivimError('forbidden', 'Nothing was changed. Run this in a terminal, where you can confirm it, or use the app.')
  context.terminal.say(escapeControls(shown))
  if (!(await agrees(context, question))) throw new VivimError('cancelled', 'Nothing was changed.')
}

const list = command({
  name: 'memory list',
  summary: 'lists what assistants remember, and your notes for them',
  options: {},
  examples: [['memory list', 'with dates, and who can read each']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const page = await node.call('memory.list', {}, signal)
    const [notes, files] = [await node.call('memory.notes', {}, signal), await node.call('memory.files', {}, signal)]
    if (terminal.json) terminal.printJson({ ...page, notes, files })
    else {
      const lines = [...noteLines(notes), ...page.items.map(describe)]
      for (const line of lines) terminal.print(line)
      if (lines.length === 0)
        terminal.say('No memories yet. Import an export of Claude, or write a note with “vivim memory edit”.')
      for (const line of fileLines(files)) terminal.say(line)
    }
    return 0
  },
})

const projectOption = {
  project: { type: 'string', value: 'PROJECT', takes: validators.name, summary: 'that project’s note, instead of “About me”' },
} as const

const show = command({
  name: 'memory show',
  summary: 'prints a memory, “About me” or a project’s note',
  words: '[ID]',
  most: 1,
  options: projectOption,
  examples: [
    ['memory show ID > MEMORY.md', 'brings a memory file back'],
    ['memory show', '“About me”'],
  ],
  async run({ words: [id], values, context: { terminal, signal, connect } }) {
    if (id && values.project) throw new VivimError('bad-request', 'Give an ID or --project, not both.')
    await using node = await connect()
    const print = (value: object, text: string): 0 => {
      if (terminal.json) terminal.printJson(value)
      else if (text) terminal.print((terminal.shown ? escapeControls(text) : text).replace(/\n$/, ''))
      else terminal.say('It is empty.')
      return 0
    }
    if (id) {
      const found = await node.call('memory.get', { id: parseConversation(id) }, signal)
      return print(found, found.texts.map(({ name, text }) => (name ? `## ${name}\n\n${text}` : text)).join('\n\n'))
    }
    const { about, projects } = await node.call('memory.notes', {}, signal)
    const project = values.project && (await findProject(node, values.project, signal))
    const note = project ? (projects.find((one) => one.project === project) ?? { project, text: '' }) : about
    return print(note, note.text)
  },
})

const textIn = (path: string): Promise<string> =>
  pipedText(createReadStream(path), TOO_LONG).catch((error: unknown) => {
    throw isVivimError(error) ? error : new VivimError('not-found', `${oneLine(path)} cannot be read.`, { cause: error })
  })

const edit = command({
  name: 'memory edit',
  summary: 'replaces “About me” or a project’s note, after you confirm it',
  words: '[TEXT]',
  most: 1,
  options: {
    ...projectOption,
    file: { type: 'string', value: 'FILE', takes: validators.file, summary: 'takes the text from this file' },
    readers: { type: 'string', value: 'WHO', takes: oneOf(aboutReaders), summary: 'which assistants get “About me”' },
  },
  examples: [
    ['memory edit "I write Go. Answer briefly."', 'every session starts with it'],
    ['memory edit --project shop-api --file note.md', 'an empty text removes the note'],
  ],
  more: `Agents follow these notes, so the command needs a terminal. ${TOO_LONG}`,
  async run({ words: [given], values: { project: name, file, readers }, context }) {
    const { terminal, signal } = context
    if (given !== undefined && file) throw new VivimError('bad-request', 'Give a TEXT or --file, not both.')
    if (name && readers) throw new VivimError('bad-request', '--readers is only for “About me”.')
    const text = (file ? await textIn(file) : given)?.trim()
    if (text === undefined && !readers) throw new VivimError('bad-request', 'Give a TEXT or --file.')
    if (text && text.length > MAX_NOTE_CHARACTERS)
      throw new VivimError('bad-request', `${TOO_LONG} This one has ${number(text.length)}.`)
    await using node = await context.connect()
    const project = name && (await findProject(node, name, signal))
    const { about } = await node.call('memory.notes', {}, signal)
    const question = name
      ? `${text ? 'Make this' : 'Remove'} the note for ${oneLine(name)}?`
      : `${text === '' ? 'Remove' : 'Make this'} “About me”, for ${ABOUT_READERS[readers ?? about.readers]}?`
    await confirm(context, text ?? about.text, question)
    terminal.report(await node.call('memory.set-note', { project, text, readers }, signal), 'Saved.')
    return 0
  },
})

const open = command({
  name: 'memory open',
  summary: 'lets assistants read a private memory, after you confirm it',
  words: 'ID',
  least: 1,
  most: 1,
  options: {},
  examples: [['memory open ID', '“vivim project private ID” closes it again']],
  async run({ words: [given = ''], context }) {
    const { terminal, signal } = context
    const id = parseConversation(given)
    await using node = await context.connect()
    const before = await node.call('memory.get', { id }, signal)
    if (before.access === 'private-project')
      throw new VivimError('conflict', 'It holds the memory of a private project, so it stays private.')
    if (before.access === 'private') {
      await confirm(context, describe(before), 'Open it? Assistants and tokens can then read it, and its later versions.')
      await node.call('projects.set-private', { conversations: [id], private: false, lift: true }, signal)
    }
    const { texts: _, ...after } = await node.call('memory.get', { id }, signal)
    terminal.report(after, describe(after))
    return 0
  },
})

const files = command({
  name: 'memory files',
  summary: 'starts or stops keeping the memory files of this computer’s agents',
  words: 'on|off',
  least: 1,
  most: 1,
  options: {},
  examples: [['memory files on', 'also stores every change now, instead of once a day']],
  async run({ words: [word], context: { terminal, signal, connect } }) {
    if (word !== 'on' && word !== 'off') throw new VivimError('bad-request', 'Give “on” or “off”.')
    await using node = await connect()
    const result = await node.call('memory.keep-files', { on: word === 'on' }, signal)
    const done = word === 'on' ? 'The memory files are kept. “vivim memory list” names them.' : 'Stopped. What is stored stays.'
    terminal.report(result, [done, ...fileLines(result)].join('\n'))
    return 0
  },
})

export const memoryCommands: readonly Command[] = [list, show, edit, open, files]
