/** Trims a share by turn. A turn is a prompt with everything up to the next prompt. Pure. */
import type { SharePreview } from '../../../../node-core/contract/api/social/share-preview.ts'
import { MAX_ITEMS, type ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { isPrompt } from '../../../../node-core/contract/social/turns.ts'

export const trims = ['only', 'from', 'until', 'out'] as const
export type Trim = (typeof trims)[number]
type Selection = Pick<ShareSource, 'items' | 'omit'>
type Preview = Pick<SharePreview, 'content' | 'unitIds' | 'messageIds'>

/** The conversation that all of `items` belong to, if there is one. */
export function conversationOf(items: readonly string[] = []): ConversationId | undefined {
  const [first, ...others] = new Set(items.map((item) => item.split('-')[0]))
  return others.length === 0 ? (first as ConversationId | undefined) : undefined
}

/** The index of each turn's first unit. A summary belongs to no turn. */
export const turnStarts = ({ content, unitIds = [] }: Preview): number[] =>
  content.units.flatMap((unit, index) => (unitIds[index] && (isPrompt(unit) || !unitIds[index - 1]) ? index : []))

/** Also leaves out the messages that the preview does not show, so that including steps later brings back nothing of those turns. */
export function trimmed({ omit = [] }: Selection, preview: Preview, turn: number, trim: Trim): Selection {
  const { unitIds = [], messageIds = [] } = preview
  const starts = turnStarts(preview)
  const isDropped = (at: number): boolean => ({ only: at !== turn, from: at < turn, until: at > turn, out: at === turn })[trim]
  const units = unitIds.flatMap((id, index) => (id ? { id, turn: starts.findLastIndex((start) => start <= index) } : []))
  const byMessage = Map.groupBy(units, ({ id }) => id.slice(0, id.lastIndexOf('-')))
  const omitted = new Set(omit)
  let current = 0
  for (const message of messageIds) {
    const own = byMessage.get(message) ?? []
    current = own[0]?.turn ?? current
    const dropped = own.filter((unit) => isDropped(unit.turn))
    if (dropped.length === own.length && isDropped(current)) omitted.add(message)
    // Passages of one message can be in several parts.
    else for (const { id } of dropped) omitted.add(id)
  }
  if (omitted.size <= MAX_ITEMS) return { omit: [...omitted] }
  const all = new Set<string>(messageIds)
  return { items: messageIds.filter((id) => !omitted.has(id)), omit: [...omitted].filter((id) => !all.has(id)) }
}
