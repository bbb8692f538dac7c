/** Says who will be able to read an import, and offers to make it private. */
import { ignoreErrors } from '../../../contract/errors.ts'
import { namesByReach, type Reach, readersOf } from '../../../contract/library/readers.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { oneLine } from '../format.ts'
import { agrees } from '../sharing/confirm.ts'

const reachTexts: Readonly<Record<Reach, string>> = {
  all: 'everything that is not private, including web chats',
  sessions: 'coding sessions, but not web chats',
  limited: 'only certain tags or projects',
}

/** Returns whether the user chose to make the import private. Without `mayAsk`, it names the flag instead. */
export async function offerPrivate(context: Context, node: NodeClient, mayAsk: boolean): Promise<boolean> {
  const { terminal, signal } = context
  // A hosted account has no agent programs.
  const programs = await node.call('agents.list', {}, signal).catch(ignoreErrors('forbidden'))
  const tokens = await node.call('tokens.list', {}, signal)
  const groups = namesByReach(readersOf(programs ?? {}, tokens.items, Date.now()))
  if (groups.length === 0) return false
  const list = new Intl.ListFormat('en-GB')
  for (const [reach, names] of groups)
    terminal.say(`${list.format(names.map((name) => oneLine(name)))} can read ${reachTexts[reach]}.`)
  if (mayAsk && terminal.interactive) return await agrees(context, 'Import as private, so that no assistant can read it?')
  terminal.say('With --private, no assistant can read an import.')
  return false
}
