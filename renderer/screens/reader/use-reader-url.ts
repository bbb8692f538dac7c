import { useCallback } from 'react'
import { useLocation, useSearchParams } from 'wouter'
import { type ConversationId, type MessageId, messagePattern, type UnitId, unitPattern } from '../../../node-core/contract/ids.ts'

/** The branch and the unit that an address names, ignoring invalid values. */
export function placeIn(conversation: ConversationId, search: URLSearchParams) {
  const leaf = search.get('leaf') ?? ''
  const unit = search.get('unit') ?? ''
  return {
    leaf: isMessage(leaf) && leaf.startsWith(conversation) ? leaf : undefined,
    unit: isUnit(unit) && unit.startsWith(conversation) ? unit : undefined,
  }
}

export function useReaderUrl(conversation: ConversationId) {
  const [, navigate] = useLocation()
  const [search] = useSearchParams()
  const { leaf, unit } = placeIn(conversation, search)
  /** Switches branch without adding a history entry. */
  const setLeaf = useCallback(
    (message: MessageId | undefined, at?: UnitId) =>
      navigate(readerUrl(conversation, { ...(at ? { unit: at } : {}), ...(message ? { leaf: message } : {}) }), {
        replace: true,
      }),
    [navigate, conversation],
  )
  return { leaf, unit, setLeaf }
}

export function readerUrl(conversation: ConversationId, rest: { unit?: UnitId; leaf?: MessageId } = {}): string {
  const search = new URLSearchParams(rest).toString()
  return `/c/${conversation}${search && `?${search}`}`
}

const isMessage = (id: string): id is MessageId => messagePattern.test(id)
export const isUnit = (id: string): id is UnitId => unitPattern.test(id)
