/** Reads the chosen units from the library as the reader shows them, with the user's edits. */
import { setImmediate } from 'node:timers/promises'
import type { z } from 'zod'
import type { Api } from '../../../contract/api/index.ts'
import type { unit } from '../../../contract/api/library/conversations.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import type { Message, Source } from '../../../contract/content.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import type { ConversationId, Cursor, MessageId, UnitId } from '../../../contract/ids.ts'
import { agentSources } from '../../../contract/library/agent-sources.ts'
import { textsSetAside } from '../../../contract/library/set-aside.ts'
import { branchStarts, subagentSteps, type TreeNode } from '../../../contract/library/subagent-steps.ts'
import { withoutCutWord } from '../../../contract/library/title.ts'
import { citationsAfterEdit, isWholeKind, versionOf, withTrailingSpaceOf } from '../../../contract/library/unit-version.ts'
import { type Call, decoded, type Encoded, type Handlers, type Output } from '../../../contract/method.ts'
import { type PostUnit, postLimits } from '../../../contract/social/post.ts'
import { isIncluded } from '../../../contract/social/share-choices.ts'
import { TITLE_WITHIN } from '../../../library/conversations/index.ts'
import { rolledBack, separate } from './own-words.ts'
import { titleWithin } from './title.ts'

export type Unit = z.output<typeof unit> & Pick<PostUnit, 'step'>
export type LibraryReads = Pick<
  Handlers<Api>,
  'conversations.get' | 'conversations.messages' | 'conversations.tree' | 'conversations.units' | 'units.get' | 'notes.list'
>
export type AccountCall = Call<Api['units.get']>
type Note = Output<Api['notes.list']>['items'][number]

export const conversationOf = (id: string): ConversationId => id.slice(0, 26) as ConversationId

export async function* pages<T>(
  read: (cursor: Cursor | undefined) => Promise<{ items: T[]; next: Cursor | null } | Encoded>,
): AsyncIterable<T> {
  let cursor: Cursor | undefined
  do {
    const page = decoded(await read(cursor))
    yield* page.items
    cursor = page.next ?? undefined
    // SQLite reads never wait, so a long conversation would otherwise block every other request.
    if (cursor) await setImmediate()
  } while (cursor)
}

/** Sub-agents' steps are left out once a share would have more characters than this. */
const MAX_TEXT_WITH_STEPS = postLimits.text
const lengthOf = (units: readonly Unit[]): number =>
  units.reduce((sum, { text, data }) => sum + (text || JSON.stringify(data ?? '')).length, 0)

/** The steps of the sub-agents that `calls` started, by the call's id. Their files and models are left out. */
async function stepsOf(
  library: LibraryReads,
  call: AccountCall,
  calls: readonly Unit[],
  choices: Pick<ShareSource, 'include' | 'toolOutput'>,
): Promise<Map<string, Unit[]>> {
  const steps = new Map<string, Unit[]>()
  // A sub-agent's own words are the output of the call that started it.
  const isWanted = (one: Unit, head: Unit): boolean =>
    !one.file && isIncluded(one, head, choices) && (choices.toolOutput !== false || one.kind === 'tool-call')
  for (const [conversation, own] of Map.groupBy(calls, ({ id }) => conversationOf(id))) {
    const nodes: TreeNode[] = []
    for await (const node of pages((cursor) => library['conversations.tree']({ conversation, cursor, limit: 5000 }, call)))
      nodes.push(node)
    const starts = branchStarts(nodes)
    const branch = (start: MessageId): AsyncIterable<Unit> =>
      pages((cursor) => library['conversations.units']({ conversation, leaf: start, start, cursor, limit: 200 }, call))
    for (const one of own) {
      const messages = await subagentSteps(one, starts.get(one.message) ?? [], branch)
      const failed = new Set(messages.flat().flatMap((part) => (choices.toolOutput === false && part.error && part.call) || []))
      const units = messages.flatMap((parts) => parts.filter((part) => isWanted(part, parts[0] ?? part)))
      if (units.length > 0)
        steps.set(
          one.id,
          units.map((part) => ({ ...part, model: undefined, step: true, ...(failed.has(part.call ?? '') && { error: true }) })),
        )
    }
  }
  return steps
}

/** What the importer set aside from the message that starts with `head`, as system text. */
async function setAsideFrom(library: LibraryReads, call: AccountCall, { id, message, part }: Unit): Promise<Unit[]> {
  const path = { conversation: conversationOf(id), start: message, leaf: message, limit: 1 }
  const [stored] = decoded(await library['conversations.messages'](path, call)).items
  return textsSetAside(stored?.extra).map((text) => ({ id, message, part, role: 'system', kind: 'prose', text: `${text}\n\n` }))
}

/** The sources that store a prompt as it was typed. */
const chatSites: ReadonlySet<string | undefined> = new Set<Source>([
  'chatgpt',
  'claude',
  'gemini',
  'deepseek',
  'grok',
  'copilot',
  'lechat',
  'perplexity',
  'qwen',
  'ai-studio',
  'google-ai-mode',
  'openwebui',
  'librechat',
  'lmstudio',
  'jan',
  'sillytavern',
])

/** The text to share in place of each unit, once the text that programs added is separated. */
function separated(
  units: readonly Unit[],
  include: NonNullable<ShareSource['include']>,
  sources?: ReadonlyMap<ConversationId, string>,
): Map<Unit, Unit[]> {
  const replaced = new Map<Unit, Unit[]>()
  for (const [key, part] of Map.groupBy(units, (one) => `${one.message} ${one.part}`)) {
    const isFromSite = chatSites.has(sources?.get(conversationOf(key)))
    for (const [index, own] of separate(part, include, isFromSite).entries()) if (part[index]) replaced.set(part[index], own)
  }
  return replaced
}

export interface Selection {
  units: Unit[]
  /** `units` and `removed`, in their order. */
  offered: Unit[]
  /** The user's versions of units, anywhere in the conversations. */
  edits: Note[]
  /** The messages of `items` in order, including those of which nothing is shared. */
  messageIds: MessageId[]
  /** The units that `omit` names. */
  removed: Unit[]
  /** The shared text for each of `units`: nothing, if a program wrote it or the user took it back. */
  shared: Unit[][]
  /** For each of `units`: the steps of the sub-agent that it started, or the text set aside from the message that it ends. */
  steps: Unit[][]
  omitted: number
  /** The tool calls of agents' sessions in the selection, and how many of them are not shared. */
  agentCalls: { total: number; notShared: number }
  /** The number of units on the branches that were selected from. */
  total: number
  title: string | undefined
  /** For picked messages of one conversation: the message after which nothing was offered for picking. */
  end: MessageId | undefined
  /** The last message that was read of each conversation whose new messages would be selected too. */
  lasts: MessageId[]
}

/** Error: `private-conversation`. */
export async function requireShareable(library: LibraryReads, call: AccountCall, items: readonly string[] = []): Promise<void> {
  for (const conversation of new Set(items.map(conversationOf))) {
    const found = await library['conversations.get']({ conversation }, call).catch(ignoreErrors('not-found'))
    if (found && decoded(found).private) throw new VivimError('private-conversation')
  }
}

/**
 * `after` adds what follows that message to picked messages of its conversation. A conversation that has a message in `until`
 * is read on that message's branch, and only up to it. Errors: `not-found`, `private-conversation`, `too-large`.
 */
export async function selectUnits(
  library: LibraryReads,
  call: AccountCall,
  { items = [], omit, leaf, include = [], toolOutput }: ShareSource,
  after?: MessageId,
  until: readonly MessageId[] = [],
): Promise<Selection> {
  await requireShareable(library, call, items)
  const chosen = new Map<string, Unit>()
  const messageIds = new Set<MessageId>()
  const takenBack = new Set<string>()
  const lasts = new Map<ConversationId, MessageId>()
  const leafIn = (conversation: ConversationId): MessageId | undefined => (leaf?.startsWith(conversation) ? leaf : undefined)
  const describe = async (conversation: ConversationId) => decoded(await library['conversations.get']({ conversation }, call))
  let omitted = 0
  const agentCalls = new Set<string>()
  const sources = new Map<ConversationId, string>()
  const add = (one: Unit, { model }: Unit): void => {
    messageIds.add(one.message)
    // Not even if it was picked, because it is a copy of other conversations.
    if (one.recalled) omitted++
    else chosen.set(one.id, { ...one, model })
    if (chosen.size > postLimits.units) throw new VivimError('too-large', `A share can hold ${postLimits.units} units.`)
  }
  const getUnit = async (id: string): Promise<Unit> => decoded(await library['units.get']({ unit: id as UnitId }, call))

  async function addPath(conversation: ConversationId, message: MessageId | undefined, last?: MessageId): Promise<void> {
    const stop = message ?? until.find((id) => id.startsWith(conversation))
    const path = {
      conversation,
      limit: 200,
      start: message ?? last,
      leaf: stop ?? last ?? leafIn(conversation),
    }
    if (last) lasts.set(conversation, last)
    const source = sources.get(conversation) ?? (await describe(conversation)).source
    sources.set(conversation, source)
    if (!message && !include.includes('hidden') && source === 'codex')
      for (const id of await rolledBack(pages((cursor) => library['conversations.messages']({ ...path, cursor }, call))))
        takenBack.add(id)
    let head: Unit | undefined
    /** The ids of calls by their provider's id. A result without one belongs to the latest call. */
    const callIds = new Map<string | undefined, string>()
    for await (const one of pages((cursor) => library['conversations.units']({ ...path, cursor }, call))) {
      if (stop && one.message !== stop && (message || lasts.get(conversation) === stop)) return
      if (!message) lasts.set(conversation, one.message)
      if (one.message === last) continue
      messageIds.add(one.message)
      if (head?.message !== one.message) head = one
      if (one.kind === 'tool-call') callIds.set(one.call, one.id).set(undefined, one.id)
      if (one.kind === 'tool-call' && agentSources.includes(source) && !head.hidden) agentCalls.add(one.id)
      if (isIncluded(one, head, { include, toolOutput })) add(one, head)
      else omitted++
      // Without its result, an edit that failed would look like one that was made.
      const failed = toolOutput === false && one.kind === 'tool-result' && one.error && chosen.get(callIds.get(one.call) ?? '')
      if (failed) failed.error = true
    }
  }

  for (const item of new Set(items)) {
    const [conversation, message, index] = item.split('-')
    if (index) add(await getUnit(item), await getUnit(`${conversation}-${message}-0`))
    else await addPath(conversationOf(item), message ? (item as MessageId) : undefined)
  }
  const conversations = [...new Set(items.map(conversationOf))]
  const [picked] = conversations.length === 1 && items.every((item) => item.includes('-')) ? conversations : []
  let end = picked && after?.startsWith(picked) ? after : undefined
  if (picked && end) await addPath(picked, undefined, end)
  else if (picked) {
    const through = leafIn(picked) ?? [...chosen.values()].at(-1)?.message
    end = decoded(await library['conversations.units']({ conversation: picked, leaf: through, limit: 1 }, call)).leaf ?? undefined
  }
  const notes: Note[] = []
  for (const target of conversations)
    for await (const note of pages((cursor) => library['notes.list']({ target, cursor, limit: 200 }, call)))
      if (note.edits) notes.push(note)
  const edits = Map.groupBy(notes, ({ target }) => target)
  const isTakenOut = ({ id, kind, text }: Unit): boolean =>
    (isWholeKind(kind) || kind === 'reasoning') && versionOf(text, edits.get(id) ?? [])?.text === ''
  const edited = (one: Unit): Unit => {
    const version = versionOf(one.text, edits.get(one.id) ?? [])
    if (!version || isTakenOut(one)) return one
    // `code` still holds the original. An edited block is rendered from its Markdown, fences included.
    const code = one.code === one.text ? version.text : undefined
    return {
      ...one,
      text: withTrailingSpaceOf(one.text, version.text),
      code,
      citations: citationsAfterEdit(one.text, version.text, one.citations),
      ...(one.kind === 'reasoning' && { title: undefined }),
      ...(one.kind === 'code' && !code && { kind: 'prose', language: undefined }),
    }
  }
  const all = [...chosen.values()].map(edited)
  const unwanted = new Set<string>([...(omit ?? []), ...all.filter(isTakenOut).map(({ id }) => id)])
  const isRemoved = ({ id, message }: Unit): boolean => unwanted.has(id) || unwanted.has(message)
  const units = all.filter((one) => !isRemoved(one))
  const named = new Set<string>(items)
  // Injected text can span units, so it is found before any is removed.
  // What a program added to a prompt as tool content is output too.
  const injected = include.filter((kind) => kind !== 'tools' || toolOutput !== false)
  const replaced = separated(all, injected, sources)
  const shared = units.map((one) => {
    const own = takenBack.has(one.message) ? [] : (replaced.get(one) ?? [])
    // A unit that the user picked individually is shared, whoever wrote it.
    return own.length === 0 && named.has(one.id) ? [one] : own
  })
  const calls = shared.flat().filter(({ id, kind }) => kind === 'tool-call' && !named.has(id))
  const found = await stepsOf(library, call, calls, { include, toolOutput })
  const setAside = new Map<string | undefined, Unit[]>()
  for (const own of Map.groupBy(all, ({ message }) => message).values()) {
    const [head] = own
    // Such text can repeat the message, so it goes only with a whole one.
    if (!head?.setAside || named.has(head.id) || takenBack.has(head.message)) continue
    if (own.some((one) => isRemoved(one) || edits.has(one.id))) continue
    // It can hold a command's output as well as instructions.
    if (injected.includes('system') && injected.includes('tools'))
      setAside.set(own.at(-1)?.id, await setAsideFrom(library, call, head))
    else omitted++
  }
  const room = { units: postLimits.units - shared.flat().length, text: MAX_TEXT_WITH_STEPS - lengthOf(shared.flat()) }
  const steps = units.map(({ id }) => {
    const own = [
      ...separated(
        found
          .get(id)
          ?.filter((one) => !isTakenOut(one))
          .map(edited) ?? [],
        include,
      ).values(),
      setAside.get(id) ?? [],
    ].flat()
    if (own.length <= room.units && lengthOf(own) <= room.text) {
      room.units -= own.length
      room.text -= lengthOf(own)
      return own
    }
    omitted += own.length
    return []
  })
  let total = 0
  for (const conversation of conversations)
    total += decoded(await library['conversations.units']({ conversation, leaf: leafIn(conversation), limit: 1 }, call)).total
  const first = conversations[0] && (await describe(conversations[0]))
  let title = first?.title ?? undefined
  const isWhole = first && named.has(first.id) && unwanted.size + edits.size === 0 && !leafIn(first.id)
  if (first && title && !first.edited.title && !isWhole)
    title = await titleWithin(title, shared.flat(), async () => {
      const page = await library['conversations.messages']({ conversation: first.id, limit: TITLE_WITHIN }, call)
      // The API's messages hold the stored parts.
      return decoded(page).items as unknown as Message[]
    })
  // No rule would detect half a secret.
  title &&= withoutCutWord(title, title, '…').replace(/^…$/, '') || undefined
  omitted += shared.filter((own) => own.length === 0).length
  const sharedCalls = shared.flat().filter(({ id }) => agentCalls.has(id)).length
  return {
    units,
    offered: all,
    edits: notes,
    messageIds: [...messageIds],
    agentCalls: { total: agentCalls.size, notShared: agentCalls.size - sharedCalls },
    removed: all.filter(isRemoved),
    shared,
    steps,
    omitted,
    total,
    title,
    end,
    lasts: [...lasts.values()],
  }
}
