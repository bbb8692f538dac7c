/**
 * Private for assistants' memories. The grouping closes a memory that has no project from its first moment, whichever release
 * stored it. The memory also gets the ordinary Private record, which earlier releases obey and the user can lift.
 */
import type { RecordBatch } from '../../base/records/index.ts'
import { isMemory, startsPrivate } from '../../contract/library/memory.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { type AccountRef, type Library, rowsAt, states, type VisibleConversation } from '../conversations/index.ts'
import type { GroupInput, MemoryFacts } from './group-types.ts'
import { conversationChoices } from './records.ts'

const ROWS_PER_STEP = 200
const selectDocuments = `SELECT id FROM conversation
  WHERE account = ? AND state = ${states.shown} AND document = 1 AND id IN (SELECT value FROM json_each(?))`

/** The Claude project that one text of Claude's memories is about, by the id of its message. */
export const serviceProjectOf = (message: string): string | undefined =>
  /^(?:project:|file:\/?projects\/)([^/]+)/.exec(message)?.[1]

async function serviceProjectsIn(library: Library, shown: VisibleConversation): Promise<string[]> {
  const tree = await library.tree(shown)
  return (await library.messages(tree, tree.entries)).flatMap(({ id }) => serviceProjectOf(id) ?? [])
}

/** Updates `memories` for the conversations that changed. */
export async function readMemories(
  library: Library,
  account: AccountRef,
  memories: Map<number, MemoryFacts>,
  changed: readonly number[],
): Promise<void> {
  const documents = await library.reader.all<{ id: number }>(selectDocuments, [account.id, JSON.stringify(changed)])
  for (const local of changed) memories.delete(local)
  const locals = documents.map(({ id }) => id)
  await mapInSteps(locals, ROWS_PER_STEP, async (some) => {
    for (const row of await rowsAt(library.reader, account.id, some)) {
      const shown = library.shownOf(account, row)
      if (!shown) continue
      const { key, registers } = shown.head
      const document = { key, kind: registers.kind?.[0], hasProject: registers.project !== undefined }
      if (!isMemory(document)) continue
      const isCombined = shown.source === 'claude' && document.kind === 'memory'
      memories.set(row.id, {
        conversation: shown.id,
        source: shown.source,
        startsPrivate: startsPrivate(document),
        serviceProjects: isCombined ? await serviceProjectsIn(library, shown) : [],
      })
    }
    return []
  })
}

/** The memories that start private, and have no record of that yet. */
export const memoriesWithoutRule = ({ memories, choices }: GroupInput): [local: number, MemoryFacts][] =>
  [...(memories ?? [])].filter(([local, { startsPrivate }]) => startsPrivate && choices.get(local)?.private === undefined)

/** A memory that the user has opened stays open. */
export async function closeMemories(batch: RecordBatch, ids: readonly string[]): Promise<void> {
  for (const id of ids) {
    const choice = await batch.get(conversationChoices, id)
    if (choice?.private === undefined) batch.put(conversationChoices, id, { ...choice, private: true })
  }
}
