/** Reads the user's selection in a preview. `marked-text.tsx` writes the attributes that this relies on. */
import { type RefObject, useEffect, useState } from 'react'
import type { MarkedText } from '../../../../node-core/contract/api/social/share-preview.ts'
import type { PostContent } from '../../../../node-core/contract/social/post.ts'

function rangeIn(root: HTMLElement | null): Range | undefined {
  const selection = getSelection()
  const range = selection?.rangeCount && !selection.isCollapsed ? selection.getRangeAt(0) : undefined
  const text = root?.querySelector('[data-preview]')
  return text && range?.intersectsNode(text) ? range : undefined
}

/** A triple click ends at the very start of the next paragraph, which does not count. */
function hasTextIn(range: Range, field: HTMLElement): boolean {
  if (!range.intersectsNode(field)) return false
  const part = range.cloneRange()
  if (!field.contains(range.startContainer)) part.setStart(field, 0)
  if (!field.contains(range.endContainer)) part.setEnd(field, field.childNodes.length)
  return part.toString().trim() !== ''
}

/** The indexes of the units with selected text. Undefined without a selection in the preview. */
export function useSelectedUnits(root: RefObject<HTMLElement | null>): number[] | undefined {
  const [units, setUnits] = useState<number[]>()
  useEffect(() => {
    function read(): void {
      const range = rangeIn(root.current)
      const fields = [
        ...((range && root.current?.querySelectorAll<HTMLElement>('[data-place^="units."][data-place$=".text"]')) ?? []),
      ]
      setUnits(
        range && fields.filter((field) => hasTextIn(range, field)).map(({ dataset }) => Number(dataset['place']?.split('.')[1])),
      )
    }
    document.addEventListener('selectionchange', read)
    return () => document.removeEventListener('selectionchange', read)
  }, [root])
  return units
}

/** The selected part of each text, as the source spells it. */
export function selectedTexts(root: HTMLElement | null, sourceAt: (place: string) => string): string[] {
  const range = rangeIn(root)
  if (!root || !range) return []
  return [...root.querySelectorAll<HTMLElement>('[data-place]')].flatMap((field) => {
    if (!range.intersectsNode(field) || field.closest('details:not([open])')) return []
    const parts = [...field.querySelectorAll<HTMLElement>('[data-at]')].flatMap(({ dataset, firstChild: node }) => {
      if (!(node instanceof Text) || !range.intersectsNode(node)) return []
      const from = node === range.startContainer ? range.startOffset : 0
      const to = node === range.endContainer ? range.endOffset : node.length
      const at = Number(dataset['at'])
      if (to <= from) return []
      // A hidden piece shows other text than its source, so it counts whole.
      return dataset['end'] ? { start: at, end: Number(dataset['end']) } : { start: at + from, end: at + to }
    })
    return parts.length > 0 ? sourceAt(field.dataset['place'] ?? '').slice(parts[0]?.start, parts.at(-1)?.end) : []
  })
}

/** Returns a function that gives the text at a place, before redaction. A text without marks is the same in `content`. */
export function textsOf(
  content: PostContent,
  files: readonly { attachment?: number | undefined; text?: string | undefined }[],
  marked: readonly MarkedText[],
): (place: string) => MarkedText {
  const byPlace = new Map(marked.map((one) => [one.place, one]))
  const attachments = content.attachments.map((one, at) => ({
    ...one,
    text: files.find(({ attachment }) => attachment === at)?.text,
  }))
  const all = { ...content, attachments }
  const valueAt = (place: string): unknown =>
    place.split('.').reduce<unknown>((holder, key) => (holder as Record<string, unknown> | undefined)?.[key], all)
  return (place) => byPlace.get(place) ?? { place, text: String(valueAt(place) ?? ''), marks: [] }
}
