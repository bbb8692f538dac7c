/** `vivim list`: lists conversations that match the filters. */
import { conversations } from '../../../contract/api/library/conversations.ts'
import { parseInput } from '../../../dispatch/dispatch.ts'
import { command } from '../../cli/arguments.ts'
import { filterOptions, filtersOf, questionsOf, questionsOption } from '../../cli/filters.ts'
import { day, oneLine, pluralize, truncate } from '../../cli/format.ts'
import { collectPages } from '../../cli/pagination.ts'
import { validators } from '../../cli/values/validators.ts'

export const listCommand = command({
  name: 'list',
  summary: 'lists conversations, newest first',
  options: {
    ...filterOptions,
    ...questionsOption,
    'starred': { type: 'boolean', summary: 'only starred ones' },
    'archived': { type: 'boolean', summary: 'only archived ones' },
    'created': { type: 'boolean', summary: 'sorts by creation time instead of last update' },
    'limit': { type: 'string', value: 'N', takes: validators.amount, summary: 'maximum results (default: 50)' },
    'cursor': {
      type: 'string',
      value: 'CURSOR',
      takes: validators.cursor,
      summary: 'continues from the “next” value of an earlier result',
    },
  },
  examples: [
    ['list', 'the newest 50'],
    ['list --source claude --from 2024-03 --to 2024-05', 'by service and time'],
    ['list --limit 1000 --json', 'for scripts'],
  ],
  async run({ values, context }) {
    const { terminal, signal } = context
    const {
      limit: _,
      cursor: from,
      ...rest
    } = parseInput(conversations['conversations.list'].input, {
      ...filtersOf(values),
      ...questionsOf(values),
      ...(values.starred ? { starred: true } : {}),
      ...(values.archived ? { archived: true } : {}),
      ...(values.cursor === undefined ? {} : { cursor: values.cursor }),
      order: values.created ? 'created' : 'updated',
    })
    const most = values.limit ?? 50
    await using node = await context.read()
    const page = await collectPages(
      most,
      ({ limit, cursor }) => node.call('conversations.list', { ...rest, limit, cursor }, signal),
      from,
    )
    if (terminal.json) {
      terminal.printJson(page)
      return 0
    }
    for (const { id, source, title, created, updated, lastMessage = updated, messages, tags } of page.items) {
      const time = (values.created ? created : lastMessage) ?? created
      const name = oneLine(title ?? 'Untitled')
      const facts = [pluralize(messages, 'message'), ...tags.map((tag) => `#${oneLine(tag)}`)].join(' ')
      const room = Math.max(20, terminal.width - 56)
      terminal.print(
        `${terminal.dim(id)}  ${time === null ? ' '.repeat(10) : day(time)}  ${source.padEnd(11)}  ${terminal.bold(terminal.shown ? truncate(name, room) : name)}  ${terminal.dim(facts)}`,
      )
    }
    if (page.items.length === 0) terminal.say('No conversations. “vivim import FILE” imports some.')
    else if (page.next !== null) terminal.say('There are more: --limit N.')
    return 0
  },
})
