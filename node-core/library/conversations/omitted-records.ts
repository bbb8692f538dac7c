/**
 * Keeps system and tool records on the path when a later copy of a ChatGPT conversation omits them, as its export does since
 * mid-2026. Such a copy gives the next message an earlier parent, which would turn the records into a branch. Pure.
 * Invariant: the result depends only on the merged state, so it is the same in any order of imports and after an undo.
 */
import type { Source } from '../../contract/content.ts'
import type { TreeEntry } from './store/tree-block.ts'

type Parent = TreeEntry['parent']

/**
 * By message id: the different parents that the message's versions name, the winning version's first. The key {@link END} stands
 * for the end of the active path, whose parent is the `current` message.
 */
export type Parents = Record<string, Parent[]>
export const END = 'end'

/** The part of a conversation's merged state that this rule needs. */
interface Tree {
  source: Source
  registers: { current?: [id: string, contribution: number] }
  entries: TreeEntry[]
  parents?: Parents | undefined
}

/** Other sources let people delete one message, which looks the same as an omission. */
const omitsRecords = ({ source }: Tree): boolean => source === 'chatgpt'

/** Notes that two versions of a message differ in their parent. */
export function noteParents(state: Tree, id: string, one: Parent, other: Parent): void {
  if (one === other || !omitsRecords(state)) return
  state.parents ??= {}
  state.parents[id] = [...new Set([...(state.parents[id] ?? []), one, other])]
}

/** The end of the path as an entry, so that one rule covers a conversation that ends with a tool's picture. */
function endOf({ registers: { current } }: Tree): Pick<TreeEntry, 'parent' | 'role' | 'contribution'> | undefined {
  if (!current) return undefined
  return {
    role: 'user',
    contribution: current[1],
    get parent() {
      return current[0]
    },
    set parent(id) {
      current[0] = id ?? current[0]
    },
  }
}

/** Undoes `linkRecords`: each message gets the parent of its winning version. Call this before a merge. */
export function unlinkRecords(state: Tree): void {
  if (!state.parents) return
  const byId = new Map(state.entries.map((entry) => [entry.id, entry]))
  for (const [id, [own = null]] of Object.entries(state.parents)) {
    const message = id === END ? endOf(state) : byId.get(id)
    if (message) message.parent = own
  }
}

/**
 * Whether an entry is a system or tool record, rather than a prompt or an answer. An assistant's message that a tool answers is a
 * tool call, even if it shows a document.
 */
const isRecord = ({ role, hidden, folded, units }: TreeEntry, next: TreeEntry | undefined): boolean =>
  hidden || folded || units === 0 || role === 'system' || role === 'tool' || (role === 'assistant' && next?.role === 'tool')

/** If a version of a message has records between the message and its parent, puts the longest such run back on the path. */
export function linkRecords(state: Tree): void {
  const { parents, entries } = state
  if (!parents) return
  const byId = new Map(entries.map((entry) => [entry.id, entry]))
  const withTools = new Set(entries.flatMap(({ role, contribution }) => (role === 'tool' ? contribution : [])))

  /** The records from `from` up to `until`. Empty if anything else is between them, such as a deleted turn. */
  function recordsBetween(from: Parent, until: Parent, below: string): TreeEntry[] {
    const records: TreeEntry[] = []
    for (let id = from; id !== until;) {
      const entry = id === null || id === below ? undefined : byId.get(id)
      if (!entry || records.length > entries.length) return []
      // Two ends are compared only if the conversation is unchanged. An answer that one copy lacks there came from a tool, as a
      // research report does.
      if (!isRecord(entry, records.at(-1)) && !(below === END && entry.role === 'assistant')) return []
      records.push(entry)
      id = entry.parent
    }
    return records
  }

  for (const id of Object.keys(parents).sort()) {
    const message = id === END ? endOf(state) : byId.get(id)
    if (!message) continue
    const own = message.parent
    const others = (parents[id] ?? []).filter((parent) => parent !== own).sort()
    parents[id] = [own, ...others]
    // A repair may have written a record as the parent, and that record's import may have been undone since.
    if (own !== null && !byId.has(own)) {
      if (id !== END) message.parent = others.find((parent) => parent !== null && byId.has(parent)) ?? own
      continue
    }
    // Records between two prompts are a whole answer. If a copy has other tool records but not these, the answer was removed.
    const isWholeAnswer = message.role === 'user' && byId.get(own ?? '')?.role === 'user'
    if (isWholeAnswer && withTools.has(message.contribution)) continue
    const [longest] = others.map((parent) => recordsBetween(parent, own, id)).sort((a, b) => b.length - a.length)
    message.parent = longest?.[0]?.id ?? own
  }
}
