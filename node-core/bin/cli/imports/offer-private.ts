/** Says who will be able to read an import, and offers to make it private. */
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { pluralize } from '../format.ts'
import { describeReaders, listReaders } from '../readers.ts'
import { agrees } from '../sharing/confirm.ts'

/** Returns whether the user chose to make the import private. Without `mayAsk`, it names the flag instead. */
export async function offerPrivate(context: Context, node: NodeClient, mayAsk: boolean): Promise<boolean> {
  const { terminal, signal } = context
  const sentences = describeReaders(await listReaders(node, signal))
  if (sentences.length === 0) return false
  for (const sentence of sentences) terminal.say(sentence)
  if (mayAsk && terminal.interactive) return await agrees(context, 'Import as private, so that no assistant can read it?')
  terminal.say('With --private, no assistant can read an import.')
  return false
}

/** Points to the open questions about Private. A token may not list them, and then nothing is said. */
export async function sayWhatIsClosed({ terminal, signal }: Context, node: NodeClient): Promise<void> {
  const { items } = await node.call('projects.questions', {}, signal).catch(() => ({ items: [] }))
  const count = items.reduce((sum, { conversations }) => sum + conversations, 0)
  if (count > 0)
    terminal.say(`Assistants cannot read ${pluralize(count, 'conversation')} until you answer “vivim project questions”.`)
}
