/** `vivim archive`, `subjects` and `saved`: see what the library holds, and keep it in order. */
import type { SavedSearch } from '../../../contract/api/library/saved-searches.ts'
import { VivimError } from '../../../contract/errors.ts'
import { type Command, command } from '../../cli/arguments.ts'
import { oneLine, pluralize } from '../../cli/format.ts'
import { chooseConversations, inBatches, selectionOptions } from '../../cli/selection.ts'

const archive = command({
  name: 'archive',
  summary: 'archives conversations',
  words: '[ID…]',
  most: 1000,
  options: { ...selectionOptions, undo: { type: 'boolean', summary: 'takes them out of the archive' } },
  examples: [['archive --questions 1', 'counts the chats with one question, and asks']],
  async run({ values, words, context }) {
    const archived = !values.undo
    const choose = chooseConversations(context, values, words, archived ? 'Archive' : 'Unarchive')
    await using node = await context.connect()
    let missing = 0
    const changed = await inBatches(context, await choose(node), async (conversations) => {
      const outcome = await node.call('conversations.archive', { conversations, archived }, context.signal)
      missing += outcome.missing
      return outcome
    })
    const done = `${archived ? 'Archived' : 'Unarchived'} ${pluralize(changed.length, 'conversation')}.`
    if (missing > 0) throw new VivimError('not-found', `${done} Did not find ${missing}.`)
    context.terminal.report({ changed }, done)
    return 0
  },
})

const subjects = command({
  name: 'subjects',
  summary: 'suggests the library’s subjects, each with its search',
  options: {},
  examples: [['subjects', 'pass a subject’s words to “vivim search” or to --search']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const page = await node.call('library.subjects', { wait: true }, signal)
    if (terminal.json) terminal.printJson(page)
    else if (page.items.length === 0) terminal.say('No subjects yet. They need several conversations on each.')
    else for (const { name, q, count } of page.items) terminal.print(`${String(count).padStart(5)}  ${name}  ${terminal.dim(q)}`)
    return 0
  },
})

const lineOf = ({ id, name, q, filters, keepsPrivate }: SavedSearch): string =>
  `${id}  ${oneLine([name, q, ...(filters ? ['with filters'] : []), ...(keepsPrivate ? ['keeps chats private'] : [])].join(' · '))}`

const list = command({
  name: 'saved list',
  summary: 'lists the saved searches',
  options: {},
  examples: [['saved list', 'with their ids and words']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const page = await node.call('saved-searches.list', {}, signal)
    if (terminal.json) terminal.printJson(page)
    else if (page.items.length === 0) terminal.say('No saved searches. “vivim saved add NAME WORDS” saves one.')
    else for (const search of page.items) terminal.print(lineOf(search))
    return 0
  },
})

const add = command({
  name: 'saved add',
  summary: 'keeps a search under a name',
  words: 'NAME WORDS…',
  least: 2,
  most: 100,
  options: { private: { type: 'boolean', summary: 'makes private what has the words, now and later' } },
  examples: [['saved add Health diagnosis OR therapy --private', 'also closes what later imports bring']],
  async run({ values, words: [name = '', ...words], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const q = words.join(' ')
    if (values.private) {
      const { items } = await node.call('conversations.select', { q, kind: ['message', 'title'] }, signal)
      terminal.say(`Found ${pluralize(items.length, 'conversation')}.`)
    }
    const saved = await node.call('saved-searches.save', { name, q, keepsPrivate: values.private }, signal)
    terminal.report(saved, lineOf(saved))
    return 0
  },
})

const remove = command({
  name: 'saved remove',
  summary: 'deletes a saved search',
  words: 'SEARCH',
  least: 1,
  most: 1,
  options: {},
  examples: [['saved remove Health', 'SEARCH is a name or an id; what it made private stays private']],
  async run({ words: [wanted = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const { items } = await node.call('saved-searches.list', {}, signal)
    const [found, other] = items.filter(({ id, name }) => id === wanted || name.toLowerCase() === wanted.toLowerCase())
    if (!found) throw new VivimError('not-found', 'There is no such search. “vivim saved list” names them.')
    if (other) throw new VivimError('bad-request', 'Several searches have that name. Use the id from “vivim saved list”.')
    terminal.report(await node.call('saved-searches.delete', { search: found.id }, signal), 'Deleted.')
    return 0
  },
})

export const organizeCommands: readonly Command[] = [archive, subjects, list, add, remove]
