/** Derives a conversation's displayed values from its state. Pure. */
import type { MadeKind } from '../../../contract/library/made.ts'
import { activeLeaf, byIdOf, pathTo } from '../../../contract/library/tree.ts'
import { kindsOfBits } from '../facets/made.ts'
import type { ConversationState, FieldName, Fields } from '../rules.ts'
import type { TreeEntry } from './tree-block.ts'

export interface View {
  title: string | null
  created: number | null
  /** The time of the last message, if the source gives it. */
  updated: number | null
  archived: boolean
  starred: boolean
  inferred: boolean
  project: { id: string; name?: string } | null
  hasOrigins: boolean
  kind: string | null
  tags: string[]
  models: string[]
  made: MadeKind[]
  leaf: TreeEntry | undefined
  messages: number
  branches: number
  hidden: number
  /** The prompts and answers on the active path. */
  length: number
  /** How many of the counted messages are prompts. */
  questions: number
}

/** An assistant's message that a tool answers is a call. */
const isSaid = ({ role, hidden, folded, units }: TreeEntry, at: number, path: readonly TreeEntry[]): boolean =>
  !hidden && !folded && units > 0 && (role === 'user' || (role === 'assistant' && path[at + 1]?.role !== 'tool'))

/** User edits override imported values. */
export function viewOf(state: ConversationState): View {
  const imported = <F extends FieldName>(name: F): Fields[F] | undefined =>
    (state.registers[name] as [Fields[F], number] | undefined)?.[0]
  const { entries, edits } = state
  const leaf = activeLeaf(inOrder(entries), imported('current'))
  const title = edits.title?.value ?? imported('title')
  const models = new Set<string>()
  let newest = 0
  let oldest: number | null = null
  let hidden = 0
  let made = 0
  for (const entry of entries) {
    if (entry.model !== undefined) models.add(entry.model)
    if (entry.time !== undefined && entry.time > newest) newest = entry.time
    if (entry.time !== undefined && (oldest === null || entry.time < oldest)) oldest = entry.time
    if (entry.hidden) hidden++
    made |= entry.made
  }
  const created = imported('created') ?? oldest
  // A document changes without new messages.
  const hasLastTime = Boolean(leaf?.time) && imported('kind') === undefined
  const model = imported('model')
  if (models.size === 0 && model !== undefined) models.add(model)
  const path = leaf ? pathTo(byIdOf(entries), leaf) : []
  const said = path.filter(isSaid)
  return {
    title: title ? title : null,
    created,
    updated: hasLastTime ? newest : (imported('updated') ?? (newest > 0 ? newest : created)),
    archived: edits.archived?.value ?? imported('archived') ?? false,
    starred: edits.starred?.value ?? imported('starred') ?? false,
    inferred: imported('inferred') ?? false,
    project: imported('project') ?? null,
    hasOrigins: imported('origins') !== undefined,
    kind: imported('kind') ?? null,
    tags: imported('tags') ?? [],
    models: [...models].sort(),
    made: kindsOfBits(made),
    leaf,
    messages: entries.length,
    branches: leaf ? entries.length - path.length : 0,
    hidden,
    length: said.length,
    questions: said.filter(({ role }) => role === 'user').length,
  }
}

/** Sorts entries into the provider's order, since arrival order is arbitrary. */
export const inOrder = (entries: readonly TreeEntry[]): readonly TreeEntry[] => {
  for (let n = 1; n < entries.length; n++) {
    const before = entries[n - 1] as TreeEntry
    const entry = entries[n] as TreeEntry
    if (before.order > entry.order || (before.order === entry.order && before.id > entry.id)) {
      return [...entries].sort((a, b) => a.order - b.order || (a.id < b.id ? -1 : 1))
    }
  }
  return entries
}
