/** `vivim uploads`: what tokens with the `upload` scope have brought. */
import { VivimError } from '../../../contract/errors.ts'
import { command, type ExitCode } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { oneLine, pluralize } from '../../cli/format.ts'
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

const undo = command({
  ...ofToken,
  name: 'uploads undo',
  summary: 'hides all that a token has sent, and erases it after 30 days',
  examples: [['uploads undo server', 'if the token was stolen, run “vivim token revoke” first']],
  async run({ words: [given], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const token = await findToken(node, given, signal)
    await node.call('uploads.undo', { token }, signal)
    terminal.report({ id: token }, 'Undone: its conversations are hidden and will be erased after 30 days.')
    return 0
  },
})

export const uploadsCommands = [list, allow, close, undo]
