/** `vivim tag`, `untag` and `note`: annotate a conversation, message or unit. */
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { escapeControls, formatDateTime } from '../../cli/format.ts'
import { collectPages } from '../../cli/pagination.ts'
import { pipedText } from '../../cli/piped.ts'
import { isSelection, selectionOptions, tagSelection } from '../../cli/selection.ts'
import { parseNote, parseTarget } from '../../cli/values/ids.ts'
import { parseArgument, validators } from '../../cli/values/validators.ts'

/** In UTF-16 code units. */
const longestNote = 100_000
const badNote = '“vivim note” takes a text of 1 to 100,000 characters.'

function targetAndTags([id = '', ...tags]: readonly string[]) {
  if (tags.length === 0) throw new VivimError('bad-request', 'Give an ID and a tag, or --search WORDS and a tag.')
  return { target: parseTarget(id), tags }
}

const tag = command({
  name: 'tag',
  summary: 'tags a conversation, message or unit',
  words: 'ID TAG…',
  least: 1,
  most: 20,
  options: selectionOptions,
  examples: [
    ['tag ID recipes bread', 'two tags; “vivim list --tag bread” finds it'],
    ['tag --search "garden OR lawn" garden', 'every conversation that has one of the words'],
  ],
  async run({ values, words, context }) {
    if (isSelection(values)) return await tagSelection(context, values, words, true)
    const { terminal, signal, connect } = context
    const { target, tags } = targetAndTags(words)
    for (const one of tags) parseArgument('“vivim tag”', validators.tag, one)
    await using node = await connect()
    const added = []
    for (const one of tags) added.push(await node.call('tags.add', { target, tag: one }, signal))
    if (terminal.json) terminal.printJson({ items: added })
    return 0
  },
})

const untag = command({
  name: 'untag',
  summary: 'removes tags',
  words: 'ID TAG…',
  least: 1,
  most: 20,
  options: selectionOptions,
  examples: [['untag ID bread', 'succeeds even if the tag is absent']],
  async run({ values, words, context }) {
    if (isSelection(values)) return await tagSelection(context, values, words, false)
    const { terminal, signal, connect } = context
    const { target, tags } = targetAndTags(words)
    for (const one of tags) parseArgument('“vivim untag”', validators.tag, one)
    await using node = await connect()
    for (const one of tags) await node.call('tags.remove', { target, tag: one }, signal)
    if (terminal.json) terminal.printJson({})
    return 0
  },
})

const note = command({
  name: 'note',
  summary: 'writes a note on a conversation, message or unit',
  words: 'ID TEXT…',
  least: 2,
  most: 10_000,
  examples: [
    ['note ID "try this with rye"', 'found by “vivim search” too'],
    ['note ID - < thoughts.md', 'from a pipe'],
  ],
  async run({ words: [id = '', ...text], context: { terminal, signal, connect } }) {
    const target = parseTarget(id)
    const whole = text.length === 1 && text[0] === '-' ? await pipedText(terminal.streams.input, badNote) : text.join(' ')
    if (whole === '' || whole.length > longestNote) throw new VivimError('bad-request', badNote)
    await using node = await connect()
    const written = await node.call('notes.create', { target, text: whole }, signal)
    if (terminal.json) terminal.printJson(written)
    else terminal.print(written.id)
    return 0
  },
})

const list = command({
  name: 'note list',
  summary: 'lists notes, most recently changed first',
  words: '[ID]',
  most: 1,
  options: { limit: { type: 'string', value: 'N', takes: validators.amount, summary: 'maximum results (default: 50)' } },
  examples: [
    ['note list', 'all'],
    ['note list ID', 'notes on a conversation and its messages'],
  ],
  async run({ values, words: [id], context: { terminal, signal, connect } }) {
    const target = id === undefined ? undefined : parseTarget(id)
    const most = values.limit ?? 50
    await using node = await connect()
    const page = await collectPages(most, ({ limit, cursor }) => node.call('notes.list', { target, limit, cursor }, signal))
    if (terminal.json) terminal.printJson(page)
    else
      for (const one of page.items)
        terminal.print(
          `${terminal.dim(`${one.id}  ${formatDateTime(one.updated)}  ${one.target ?? ''}`)}\n${escapeControls(one.text)}\n`,
        )
    return 0
  },
})

const remove = command({
  name: 'note delete',
  summary: 'permanently deletes a note',
  words: 'NOTE',
  least: 1,
  examples: [['note delete NOTE', '“vivim note list” shows the ids']],
  async run({ words: [id = ''], context: { terminal, signal, connect } }) {
    const parsed = parseNote(id)
    await using node = await connect()
    await node.call('notes.delete', { note: parsed }, signal)
    if (terminal.json) terminal.printJson({})
    return 0
  },
})

export const noteCommands = [tag, untag, note, list, remove]
