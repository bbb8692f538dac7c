/** Lets a command act on every conversation that a search finds, after it has said how many those are. */
import { MAX_CONVERSATIONS, type ProjectChange } from '../../contract/api/library/projects.ts'
import { VivimError } from '../../contract/errors.ts'
import type { ConversationId } from '../../contract/ids.ts'
import type { NodeClient } from '../client/client.ts'
import type { Context } from './context.ts'
import { questionsOf, questionsOption } from './filters.ts'
import { oneLine, pluralize } from './format.ts'
import type { Options, Values } from './options.ts'
import { agrees } from './sharing/confirm.ts'
import { parseConversation } from './values/ids.ts'
import { parseArgument, validators } from './values/validators.ts'

export const selectionOptions = {
  search: {
    type: 'string',
    value: 'WORDS',
    takes: validators.name,
    summary: 'every conversation that has these words, in place of an ID',
  },
  ...questionsOption,
  yes: { type: 'boolean', summary: 'skips the confirmation prompt' },
} as const satisfies Options
type Selection = Values<typeof selectionOptions>

const BATCH = 1000

export const isSelection = ({ search, questions }: Selection): boolean => search !== undefined || questions !== undefined

async function selected({ signal }: Context, node: NodeClient, values: Selection): Promise<ConversationId[]> {
  const { items } = await node.call('conversations.select', { q: values.search, ...questionsOf(values) }, signal)
  if (items.length === 0) throw new VivimError('not-found', 'No conversation matches. Nothing was changed.')
  if (items.length > MAX_CONVERSATIONS)
    throw new VivimError(
      'too-large',
      `${pluralize(items.length, 'conversation')} match, and a command takes 10,000. Narrow the search.`,
    )
  return items.map(({ id }) => id)
}

async function confirm(context: Context, { yes }: Selection, verb: string, count: number): Promise<void> {
  const { terminal } = context
  const found = `Found ${pluralize(count, 'conversation')}.`
  if (yes) terminal.say(found)
  else if (!terminal.interactive) throw new VivimError('bad-request', `${found} Use --yes to confirm without a terminal.`)
  else if (!(await agrees(context, `${verb} ${pluralize(count, 'conversation')}?`)))
    throw new VivimError('cancelled', 'Nothing was changed.')
}

/** Validates the arguments, and returns a function. That gives the conversations in `ids`, or the search's once the user agrees. */
export function chooseConversations(context: Context, values: Selection, ids: readonly string[], verb: string) {
  if (isSelection(values) === ids.length > 0) throw new VivimError('bad-request', 'Give either an ID or --search WORDS.')
  const named = ids.map(parseConversation)
  return async (node: NodeClient): Promise<ConversationId[]> => {
    if (named.length > 0) return named
    const found = await selected(context, node, values)
    await confirm(context, values, verb, found.length)
    return found
  }
}

/** Returns the conversations that were changed. */
export async function inBatches(
  { terminal }: Context,
  ids: readonly ConversationId[],
  change: (some: ConversationId[]) => Promise<{ changed: ConversationId[] }>,
): Promise<ConversationId[]> {
  const changed: ConversationId[] = []
  for (let at = 0; at < ids.length; at += BATCH) {
    if (at > 0) terminal.say(`${at} of ${ids.length} …`)
    changed.push(...(await change(ids.slice(at, at + BATCH))).changed)
  }
  return changed
}

export async function tagSelection(context: Context, values: Selection, tags: readonly string[], on: boolean): Promise<0> {
  const { terminal, signal } = context
  for (const tag of tags) parseArgument(on ? '“vivim tag”' : '“vivim untag”', validators.tag, tag)
  await using node = await context.connect()
  const all = await selected(context, node, values)
  const widened: ProjectChange['widened'] = []
  for (const tag of on ? tags : [])
    widened.push(...(await node.call('conversations.tag', { conversations: all, tag, preview: true }, signal)).widened)
  for (const { name, conversations } of widened)
    terminal.say(`This lets the token “${oneLine(name)}” read ${pluralize(conversations, 'more conversation')}.`)
  await confirm(context, values, on ? 'Tag' : 'Untag', all.length)
  const changed = new Set<ConversationId>()
  for (const tag of tags)
    for (const id of await inBatches(context, all, (conversations) =>
      node.call('conversations.tag', { conversations, tag, on }, signal),
    ))
      changed.add(id)
  terminal.report({ changed: [...changed], widened }, `${on ? 'Tagged' : 'Untagged'} ${pluralize(changed.size, 'conversation')}.`)
  return 0
}
