/** `vivim uploads`: what tokens with the `upload` scope have brought. */
import { VivimError } from '../../../contract/errors.ts'
import { command, type ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { oneLine, pluralize } from '../../cli/format.ts'
import { collectPages } from '../../cli/pagination.ts'
import { parseArgument, textThat } from '../../cli/values/validators.ts'
import type { NodeClient } from '../../client/client.ts'

/** Also finds a token that has not uploaded yet. */
async function findToken(node: NodeClient, given: string | undefined, signal: AbortSignal): Promise<string> {
  const tokens = (await node.call('tokens.list', {}, signal)).items.filter(({ scopes }) => scopes.includes('upload'))
  const all = [...tokens, ...(await node.call('uploads.list', {}, signal)).items]
  const [found, other] = new Set(all.flatMap(({ id, name }) => (id === given || name === given ? id : [])))
  if (!found)
    throw new VivimError('not-found', 'There is no such token with the upload scope. “vivim uploads” lists those that were used.')
  if (other) throw new VivimError('bad-request', 'Several tokens have that name. Give the id.')
  return found
}

const list = command({
  name: 'uploads',
  summary: 'lists the tokens that have sent conversations',
  examples: [['uploads', 'how many each has brought, and whether assistants can read them']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const page = await node.call('uploads.list', {}, signal)
    if (terminal.json) terminal.printJson(page)
    else if (page.items.length === 0)
      terminal.say('No uploads yet. “vivim token create NAME --scope upload” creates a token for them.')
    else
      for (const { id, name, conversations, assistants } of page.items)
        terminal.print(
          `${terminal.dim(id)}  ${terminal.bold(oneLine(name))}: ${pluralize(conversations, 'conversation')}, ${assistants ? 'open' : 'closed'} to assistants`,
        )
    return 0
  },
})

async function setOpen(
  { terminal, signal, connect }: Context,
  given: string | undefined,
  assistants: boolean,
): Promise<ExitCode> {
  await using node = await connect()
  const token = await findToken(node, given, signal)
  await node.call('uploads.allow', { token, assistants }, signal)
  terminal.report(
    { id: token, assistants },
    `Assistants ${assistants ? 'can now' : 'cannot'} read what this token has sent, or sends later.`,
  )
  return 0
}

const ofToken = { words: 'ID|NAME', least: 1 } as const

const allow = command({
  ...ofToken,
  name: 'uploads allow',
  summary: 'lets assistants read a token’s conversations',
  examples: [['uploads allow server', 'including those that it sends later']],
  run: ({ words: [given], context }) => setOpen(context, given, true),
})

const close = command({
  ...ofToken,
  name: 'uploads close',
  summary: 'closes a token’s conversations to assistants again',
  examples: [['uploads close server', 'you can still read and share them']],
  run: ({ words: [given], context }) => setOpen(context, given, false),
})

const day = textThat('a date such as 2026-03-01', (text) => /^\d{4}-\d\d-\d\d$/.test(text) && !Number.isNaN(Date.parse(text)))

const changes = command({
  name: 'uploads changes',
  words: 'ID|NAME DATE',
  least: 2,
  summary: 'lists the conversations that a token has brought or changed since a day',
  examples: [['uploads changes server 2026-03-01', 'if it was stolen then; “vivim delete ID” deletes one']],
  async run({ words: [given, date = ''], context: { terminal, signal, connect } }) {
    const since = new Date(`${parseArgument('DATE', day, date)}T00:00`).getTime()
    await using node = await connect()
    const token = await findToken(node, given, signal)
    const all = await collectPages(Infinity, (page) => node.call('uploads.changes', { token, since, ...page }, signal))
    if (terminal.json) terminal.printJson(all)
    else if (all.items.length === 0) terminal.say('This token has changed nothing since that day.')
    else
      for (const { id, title, changed, isNew } of all.items)
        terminal.print(
          `${terminal.dim(id)}  ${isNew ? 'new    ' : 'changed'}  ${new Date(changed).toLocaleString('sv').slice(0, 16)}  ${oneLine(title ?? '')}`,
        )
    return 0
  },
})

const undo = command({
  ...ofToken,
  name: 'uploads undo',
  summary: 'hides all that a token has sent, and erases it after 30 days',
  examples: [['uploads undo server', 'including your own uploads; “vivim uploads changes” lists only the recent ones']],
  async run({ words: [given], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const token = await findToken(node, given, signal)
    await node.call('uploads.undo', { token }, signal)
    terminal.report({ id: token }, 'Undone: its conversations are hidden and will be erased after 30 days.')
    return 0
  },
})

export const uploadsCommands = [list, allow, close, changes, undo]
