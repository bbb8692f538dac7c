import { useQueryClient } from '@tanstack/react-query'
import { type RefObject, useCallback, useEffect, useLayoutEffect, useRef, useState } from 'react'
import type { VirtualizerHandle } from 'virtua'
import { useClient } from '../../../app/client-context.tsx'
import { isTyping } from '../../../app/commands/shortcuts.ts'
import { loadPages, pagesAround, type UnitSource } from '../../../queries/library/units.ts'
import { rangesMatching } from '../highlight.ts'
import { eachFrame } from './each-frame.ts'

export interface JumpOptions {
  /** Moves focus to the unit. */
  readonly focus?: boolean
  /** Highlights the unit briefly. */
  readonly mark?: boolean
  /** `start` scrolls it to the top. `nearest` scrolls only if needed. */
  readonly align?: 'start' | 'nearest'
  /** Space above the target, in pixels. */
  readonly margin?: number
  /** A pattern from `searchedPattern`. In a long unit, the jump continues to its first match. */
  readonly words?: string | undefined
}

/** Highlight duration in milliseconds, matching the animation. */
const marked = 2400
/** Frames to wait for a row to become focusable. */
const maxFrames = 30

/** Jumps to units and tracks the keyboard cursor and highlight. */
export function useJump(options: {
  path: UnitSource
  total: number | undefined
  virtual: RefObject<VirtualizerHandle | null>
  scroller: RefObject<HTMLElement | null>
}) {
  const client = useClient()
  const queries = useQueryClient()
  const latest = useRef(options)
  latest.current = options
  const [current, setCurrent] = useState<number>()
  const [mark, setMark] = useState<{ index: number }>()
  useEffect(() => {
    if (!mark) return
    const timer = setTimeout(() => setMark(undefined), marked)
    return () => clearTimeout(timer)
  }, [mark])

  // The pending focus target. The latest request wins.
  const goal = useRef<{ readonly index: number }>(undefined)
  const aim = useCallback((index: number) => {
    const mine = { index }
    goal.current = mine
    setCurrent(index)
    return mine
  }, [])
  // The old row may unmount before the new one renders. Focus the scroller in between.
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs when the focus target changes.
  useLayoutEffect(() => {
    if (goal.current && isFocusLost()) latest.current.scroller.current?.focus({ preventScroll: true })
  }, [current])
  const focusRow = useCallback((mine: { readonly index: number }, from: Element | null) => {
    let frames = 0
    const attempt = () => {
      if (goal.current !== mine) return
      if (isElsewhere(from)) {
        goal.current = undefined
        return
      }
      const box = latest.current.scroller.current
      const row = box?.querySelector<HTMLElement>(`article[data-index="${mine.index}"], [data-fold="${mine.index}"]`)
      row?.focus({ preventScroll: true })
      if (row && document.activeElement === row) goal.current = undefined
      else {
        box?.focus({ preventScroll: true })
        if (frames++ < maxFrames) requestAnimationFrame(attempt)
      }
    }
    attempt()
  }, [])

  const go = useCallback(
    async (index: number, { focus = false, mark = false, align = 'start', margin = 16, words }: JumpOptions = {}) => {
      const { path, total } = latest.current
      const from = document.activeElement
      const mine = focus ? aim(index) : undefined
      // Rows show their own load errors.
      await loadPages(queries, client, path, pagesAround(index, index, total)).catch(() => {})
      // Superseded by a later jump.
      if (mine && goal.current !== mine) return
      if (mark) setMark({ index })
      const { virtual } = latest.current
      const tall = (virtual.current?.getItemSize(index) ?? 0) > (virtual.current?.viewportSize ?? 0)
      const side = align === 'nearest' && !tall ? 'nearest' : 'start'
      async function scroll(): Promise<void> {
        virtual.current?.scrollToIndex(index, { align: side, offset: side === 'start' ? -margin : 0 })
        const depth = words ? await depthOf(latest.current.scroller.current, index, words) : 0
        if (depth > (virtual.current?.viewportSize ?? 0) / 3) virtual.current?.scrollToIndex(index, { offset: depth - margin })
      }
      const scrolled = scroll()
      if (mine) focusRow(mine, from)
      if (mark) afterDiagrams(latest.current.scroller.current, scroll)
      await scrolled
    },
    [queries, client, aim, focusRow],
  )
  /** Focuses a unit without scrolling, unless focus has since left `from` for a field or dialog. */
  const focus = useCallback((index: number, from = document.activeElement) => focusRow(aim(index), from), [aim, focusRow])
  /** Moves the keyboard cursor to an already focused unit. */
  const focused = useCallback((index: number) => {
    goal.current = undefined
    setCurrent(index)
  }, [])
  /** Whether the scroller has focus while the target row renders. */
  const underWay = () => goal.current !== undefined && document.activeElement === latest.current.scroller.current
  return { go, focus, focused, underWay, current, marked: mark?.index }
}

/** How many pixels below the top of a row the words are, once the row has rendered. */
async function depthOf(box: HTMLElement | null, index: number, words: string): Promise<number> {
  for (let frames = 0; frames < maxFrames; frames++) {
    await new Promise(requestAnimationFrame)
    const row = box?.querySelector(`article[data-index="${index}"]`)
    const found = row && rangesMatching(row, words)[0]
    if (found) return found.getBoundingClientRect().top - row.getBoundingClientRect().top
    // A closed step does not render its text.
    const step = row?.querySelector('details')
    if (step) step.open = true
    else if (row) break
  }
  return 0
}

/** A diagram grows when it is drawn, which pushes a jump's target away. This calls `repeat` then, unless the user has acted since. */
function afterDiagrams(box: HTMLElement | null, repeat: () => unknown): void {
  if (!box) return
  let [frames, wasDrawing] = [0, false]
  eachFrame(box, () => {
    const isDrawing = Boolean(box.querySelector('.v-drawing[aria-busy]'))
    if (wasDrawing && !isDrawing) {
      repeat()
      return false
    }
    wasDrawing = isDrawing
    return isDrawing || frames++ < maxFrames
  })
}

const isFocusLost = () => document.activeElement === document.body || document.activeElement === null

/** Whether focus has moved to a field, dialog or menu. */
function isElsewhere(from: Element | null): boolean {
  const at = document.activeElement
  return at !== from && (isTyping(at) || at?.closest('[role="dialog"], [role="alertdialog"], [role="menu"]') != null)
}
