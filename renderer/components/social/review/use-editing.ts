/** The author's changes to a preview, apart from hiding: its highlight, and the turns and paragraphs that are left out. */
import { useEffect, useEffectEvent, useState } from 'react'
import { type SharePreview, unitsBeforeRedaction } from '../../../../node-core/contract/api/social/share-preview.ts'
import { MAX_HIGHLIGHT_INPUT, type ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { resultAt } from '../../../../node-core/contract/social/results.ts'
import { quotableText } from '../../../../node-core/text/passages.ts'
import { conversationOf, type Trim, trimmed } from './trim.ts'

export interface Subject {
  preview: SharePreview | undefined
  source: ShareSource
  change(changes: ShareSource): void
  /** Whether `preview` was made from `source` as it is now. */
  isCurrent: boolean
  /** Offers no trimming. In an edit, selecting again would add what was written since. */
  keepsSelection?: boolean
  /** Offers no choice of the highlight. A chat message has no place for one. */
  keepsHighlight?: boolean
}

export function useEditing({ preview, source, change, isCurrent, keepsSelection, keepsHighlight }: Subject) {
  const [history, setHistory] = useState<readonly ShareSource[]>([])
  const [wasHighlightLost, setHighlightLost] = useState(false)
  const isLost = Boolean(isCurrent && preview && (source.highlight || source.cardUnit) && !preview.highlight?.chosen)
  const dropHighlight = useEffectEvent(() => {
    setHighlightLost(true)
    change({ highlight: '', cardUnit: undefined })
  })
  useEffect(() => {
    if (isLost) dropHighlight()
  }, [isLost])

  const { items, omit = [], headings, highlight, cardUnit } = source
  const conversation = conversationOf(items)
  const canTrim = Boolean(preview?.messageIds?.length) && !keepsSelection
  function select(changes: ShareSource): void {
    setHistory([
      ...history,
      { items, omit, ...(headings && { headings }), ...(highlight && { highlight }), ...(cardUnit && { cardUnit }) },
    ])
    change(changes)
  }
  /** A sub-agent's steps go with their call, and a summary has no place in the library. */
  const removableIds = (units: readonly number[]) =>
    units.flatMap((index) => (canTrim && !preview?.content.units[index]?.step && preview?.unitIds?.[index]) || [])
  /** An empty `passage` chooses `unit` as a whole, or else the default. */
  function setHighlight(passage: string, unit = -1): void {
    setHighlightLost(false)
    const id = preview?.unitIds?.[unit] ?? undefined
    change({ highlight: passage.slice(0, MAX_HIGHLIGHT_INPUT), highlightUnit: id, cardUnit: passage ? undefined : id })
  }
  const isPart = omit.length > 0 || Boolean(items?.every((item) => item.includes('-')))
  return {
    canTrim,
    canHighlight: Boolean(preview?.highlight) && !keepsHighlight && !preview?.content.warning,
    wasHighlightLost,
    isPart,
    select,
    setHighlight,
    highlightUnits(indexes: readonly number[]): void {
      const [first = -1] = indexes
      const isResult = preview && resultAt(preview.content, first)
      const units = preview ? unitsBeforeRedaction(preview).filter((_, index) => indexes.includes(index)) : []
      setHighlight(isResult ? '' : units.map(quotableText).join('\n\n'), first)
    },
    trim: (turn: number, trim: Trim): void => preview && select(trimmed(source, preview, turn, trim)),
    canLeaveOut: (units: readonly number[]): boolean => removableIds(units).length > 0,
    leaveOut: (units: readonly number[]): void => select({ omit: [...new Set([...omit, ...removableIds(units)])] }),
    selectAll:
      canTrim && isPart && conversation
        ? (): void => select({ items: [conversation], omit: [], ...(headings && { headings: [] }) })
        : undefined,
    canUndo: history.length > 0,
    undo(): void {
      setHighlightLost(false)
      setHistory(history.slice(0, -1))
      const earlier = history.at(-1) ?? {}
      // A heading that was typed meanwhile stays.
      const restored = earlier.headings?.map((old) => headings?.find((one) => one.items[0] === old.items[0]) ?? old)
      change({ ...earlier, ...(restored && { headings: restored }) })
    },
  }
}
export type Editing = ReturnType<typeof useEditing>
