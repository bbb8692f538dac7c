/** `vivim imports`: past and running imports. */
import { command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { formatDateTime, oneLine, pluralize } from '../../cli/format.ts'
import { showReport, trackImport } from '../../cli/imports/progress.ts'
import { collectPages } from '../../cli/pagination.ts'
import { parseImport } from '../../cli/values/ids.ts'
import { validators } from '../../cli/values/validators.ts'

const list = command({
  name: 'imports',
  summary: 'lists imports, newest first',
  options: { limit: { type: 'string', value: 'N', takes: validators.amount, summary: 'maximum results (default: 50)' } },
  examples: [['imports', 'what was imported, and when']],
  async run({ values, context }) {
    const { terminal, signal } = context
    await using node = await context.connect()
    const page = await collectPages(values.limit ?? 50, ({ limit, cursor }) =>
      node.call('imports.list', { limit, cursor }, signal),
    )
    if (terminal.json) terminal.printJson(page)
    else {
      for (const { id, name, state, format, started, conversations, unreadable } of page.items) {
        terminal.print(
          `${terminal.dim(id)}  ${formatDateTime(started)}  ${(state === 'done' && unreadable ? 'partial' : state).padEnd(11)}  ${terminal.bold(oneLine(name))} (${format ? `${format}, ` : ''}${pluralize(conversations, 'conversation')})`,
        )
      }
      if (page.items.length === 0) terminal.say('No imports yet. Start one with “vivim import FILE”.')
    }
    return 0
  },
})

const report = command({
  name: 'imports report',
  summary: 'shows the report of an import',
  words: 'ID',
  least: 1,
  options: { shape: { type: 'boolean', summary: 'prints the structure of what was not understood, without text, paths or ids' } },
  examples: [
    ['imports report ID', 'the summary'],
    ['imports report ID --shape', 'to attach to a bug report'],
    ['imports report ID --json', 'includes the unreadable conversations'],
  ],
  async run({ words: [id = ''], values, context }) {
    const parsed = parseImport(id)
    await using node = await context.connect()
    return await showReport(context, node, parsed, values.shape)
  },
})

const resume = command({
  name: 'imports resume',
  summary: 'resumes a cancelled or interrupted import',
  words: 'ID',
  least: 1,
  examples: [['imports resume ID', 'from where it stopped; creates no duplicates']],
  async run({ words: [id = ''], context }) {
    const parsed = parseImport(id)
    await using node = await context.connect()
    await node.call('imports.resume', { import: parsed }, context.signal)
    return await trackImport(context, node, parsed)
  },
})

const cancel = command({
  name: 'imports cancel',
  summary: 'stops a running import; imported conversations are kept',
  words: 'ID',
  least: 1,
  examples: [['imports cancel ID', 'it can be resumed or undone']],
  run: ({ words: [id = ''], context }) => change(id, 'imports.cancel', 'Cancelled. “vivim imports resume” resumes it.', context),
})

const undo = command({
  name: 'imports undo',
  summary: 'hides everything an import added, and erases it after 30 days',
  words: 'ID',
  least: 1,
  examples: [['imports undo ID', 'reimporting restores it']],
  run: ({ words: [id = ''], context }) =>
    change(id, 'imports.undo', 'Undone: the imported content is hidden and will be erased after 30 days.', context),
})

async function change(
  id: string,
  method: 'imports.cancel' | 'imports.undo',
  heading: string,
  { terminal, signal, connect }: Context,
) {
  const parsed = parseImport(id)
  await using node = await connect()
  const run = await node.call(method, { import: parsed }, signal)
  terminal.report(run, heading)
  return 0 as const
}

export const importsCommands = [list, report, resume, cancel, undo]
