/** A share's `items` and `omit` as ticks on the units of one conversation. */
import type { ShareSource } from '../../../node-core/contract/api/social/shares.ts'
import type { ConversationId, MessageId, UnitId } from '../../../node-core/contract/ids.ts'

export interface Part {
  readonly id: UnitId
  readonly message: MessageId
}
export type Selection = Pick<ShareSource, 'items' | 'omit'>

const isCovered = (items: readonly string[], { id, message }: Part): boolean =>
  items.includes(id) || items.includes(message) || items.includes(message.split('-')[0] ?? '')

export const isTicked = ({ items = [], omit = [] }: Selection, part: Part): boolean =>
  isCovered(items, part) && !omit.includes(part.id) && !omit.includes(part.message)

/** The conversation that all of `items` belong to, if there is one. */
export function conversationOf(items: readonly string[] = []): ConversationId | undefined {
  const [first, ...others] = new Set(items.map((item) => item.split('-')[0]))
  return others.length === 0 ? (first as ConversationId | undefined) : undefined
}

/**
 * Leaves only `ticked` of one message. Unticking adds to `omit` rather than naming the remaining units, because a unit that is
 * named is shared even if a program wrote it. `all` are the listed units, in order.
 */
export function withTicks(selection: Selection, all: readonly Part[], message: MessageId, ticked: readonly UnitId[]): Selection {
  const { items = [], omit = [] } = selection
  const isOther = (id: string): boolean => id !== message && !id.startsWith(`${message}-`)
  const isWhole = items.some((item) => !item.includes('-'))
  const unticked = all.filter((part) => part.message === message && !ticked.includes(part.id)).map(({ id }) => id)
  const order = new Map(all.flatMap(({ id, message: own }, at) => [[id, at] as [string, number], [own, at]]))
  const place = (item: string): number => order.get(item) ?? all.length
  const chosen = [...items.filter(isOther), ...(isWhole || ticked.length === 0 ? [] : [message])]
  return {
    items: chosen.sort((a, b) => place(a) - place(b)),
    omit: [...omit.filter(isOther), ...(ticked.length > 0 ? unticked : isWhole ? [message] : [])],
  }
}
