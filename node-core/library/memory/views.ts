/** The owner's view of the memories and instructions in the library. */
import { LRUCache } from 'lru-cache'
import { type Memory, type MemoryText, memory } from '../../contract/api/library/memory.ts'
import { VivimError } from '../../contract/errors.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { type AccountRef, type Library, rowsAt, type VisibleConversation } from '../conversations/index.ts'
import { type Groups, isOfPrivateProject, isSession, projectIdFor, serviceProjectOf } from '../projects/index.ts'
import { instructionsIn, newestChats } from './chatgpt.ts'
import { lastStored, textsOfDocument } from './documents.ts'

const ROWS_PER_STEP = 50
const fileField = memory['memory.get'].output.shape.file

/** What a list needs of a conversation's content. It holds no memory's text, so it may outlast a deletion. */
type Facts = Pick<Memory, 'date' | 'file'> & { hasText: boolean }

const compare = (a: string | null | undefined, b: string | null | undefined): number => (a ?? '').localeCompare(b ?? '')
const byAssistantAndProject = (a: Memory, b: Memory): number =>
  compare(a.source, b.source) ||
  compare(a.project?.name, b.project?.name) ||
  compare(a.project?.id, b.project?.id) ||
  compare(b.kind, a.kind) ||
  compare(a.title, b.title) ||
  compare(a.id, b.id)

export function createMemoryViews(library: Library) {
  const known = new LRUCache<string, Facts>(entryLimit(10_000))

  async function textsOf(groups: Groups, shown: VisibleConversation): Promise<MemoryText[]> {
    if (!shown.row.document) return shown.source === 'chatgpt' ? await instructionsIn(library, shown) : []
    if (!groups.input.memories?.has(shown.row.id)) return []
    return (await textsOfDocument(library, shown)).map(({ id, author, text }) => {
      const about = serviceProjectOf(id)
      if (!about) return { ...(author && id !== 'conversations' && { name: author }), text }
      const name = groups.find(projectIdFor(shown.account.did, ['service', shown.source, about]))?.name
      return { ...(name && { name }), aboutProject: true, text }
    })
  }

  async function factsOf(groups: Groups, shown: VisibleConversation): Promise<Facts> {
    const { account, row } = shown
    const key = `${account.id}/${row.id}/${row.version}`
    const facts = known.get(key) ?? {
      hasText: (await textsOf(groups, shown)).length > 0,
      date: (row.document ? row.updated : row.created) || (await lastStored(library, shown)).time,
      file: row.document ? fileField.safeParse((await library.extra(shown))?.['file']).data : undefined,
    }
    known.set(key, facts)
    return facts
  }

  function accessOf(groups: Groups, { row, id, source }: VisibleConversation): Memory['access'] {
    if (!row.document) return 'chats'
    if (groups.closed.has(row.id)) return isOfPrivateProject(groups, row.id) ? 'private-project' : 'private'
    return isSession(groups, id, source, groups.of(row.id).projectId) ? 'sessions' : 'all'
  }

  /** Undefined if it has nothing to show. An emptied file is still shown, so that its earlier versions can be deleted. */
  async function viewOf(groups: Groups, shown: VisibleConversation): Promise<Memory | undefined> {
    const { hasText, date, file } = await factsOf(groups, shown)
    if (!hasText && !file) return undefined
    const { id, source, head, row } = shown
    const { projectId, projectName } = groups.of(row.id)
    return {
      id,
      source,
      kind: head.registers.kind?.[0] === 'memory' && !head.key.startsWith('instructions:') ? 'memory' : 'instructions',
      title: row.document ? head.title : null,
      project: row.document && projectId ? { id: projectId, name: projectName ?? null } : null,
      date,
      ...(file && { file }),
      access: accessOf(groups, shown),
    }
  }

  async function ofChatGpt(account: AccountRef, groups: Groups): Promise<Memory[]> {
    for (const shown of await newestChats(library, account)) {
      const view = await viewOf(groups, shown)
      if (view) return [view]
    }
    return []
  }

  const ofDocuments = (account: AccountRef, groups: Groups, locals: readonly number[]): Promise<Memory[]> =>
    mapInSteps(locals, ROWS_PER_STEP, async (some) => {
      const views: Memory[] = []
      for (const row of await rowsAt(library.reader, account.id, some)) {
        const shown = library.shownOf(account, row)
        const view = shown && (await viewOf(groups, shown))
        if (view) views.push(view)
      }
      return views
    })

  return {
    async list(account: AccountRef, groups: Groups): Promise<Memory[]> {
      const documents = await ofDocuments(account, groups, [...(groups.input.memories?.keys() ?? [])])
      return [...documents, ...(await ofChatGpt(account, groups))].sort(byAssistantAndProject)
    },
    async isEmpty(account: AccountRef, groups: Groups): Promise<boolean> {
      for (const local of groups.input.memories?.keys() ?? []) if ((await ofDocuments(account, groups, [local]))[0]) return false
      return (await ofChatGpt(account, groups)).length === 0
    },
    /** Error: `not-found`. */
    async get(groups: Groups, shown: VisibleConversation): Promise<Memory & { texts: MemoryText[] }> {
      const view = await viewOf(groups, shown)
      if (!view) throw new VivimError('not-found', 'That is no memory. “vivim memory list” names them.')
      return { ...view, texts: await textsOf(groups, shown) }
    },
    release: (): void => known.clear(),
  }
}
