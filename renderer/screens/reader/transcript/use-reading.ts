/** What reading needs, whether in the library or in a post: rows, folds, the position, jumps and find. */
import { useCallback, useEffect, useMemo, useRef, useState } from 'react'
import type { VirtualizerHandle } from 'virtua'
import type { MessageId } from '../../../../node-core/contract/ids.ts'
import { parseAhead } from '../../../components/content/markdown/parsed.ts'
import { type Unit, type UnitSource, useUnits } from '../../../queries/library/units.ts'
import { useFindBar } from '../find/use-find-bar.ts'
import type { Position } from './positions.ts'
import { type Fold, rowsOf } from './rows.ts'
import { createTopIndex, useTopIndex } from './top-index.ts'
import { useJump } from './use-jump.ts'
import { type StorePlace, useScrollPosition } from './use-scroll-position.ts'

/** Time for the rows to be measured and painted. */
const afterTextMs = 100
/** How many of the loaded units from the top one on are parsed before they are scrolled to. */
const parsedAhead = 80
const noMessages: ReadonlySet<MessageId> = new Set()

export type Reading = ReturnType<typeof useReading>

export function useReading(options: {
  path: UnitSource
  /** The saved position to restore. */
  position: Position | undefined
  /** The index of the unit that the caller will jump to. */
  start: number | undefined
  showHidden: boolean
  /** Whether something stands beside the unit, which then needs a row of its own. */
  isAnnotated: (unit: Unit) => boolean
  store: StorePlace | undefined
  /** Called once the text has been painted, or has failed to load. */
  shown: () => void
}) {
  const { path, start, showHidden, isAnnotated, store, shown } = options
  const virtual = useRef<VirtualizerHandle>(null)
  const scroller = useRef<HTMLDivElement>(null)
  const frame = useRef<HTMLElement>(null)
  const [top] = useState(createTopIndex)
  const topNow = useCallback(() => top.index, [top])
  const [position] = useState(options.position)
  const [known, setKnown] = useState<number>()
  const place = useScrollPosition({ path, total: known, virtual, scroller, top, position, start: start ?? 0, store })
  const units = useUnits(path, place.pages)
  if (units.total !== undefined && units.total !== known) setKnown(units.total)
  const total = units.total ?? known ?? 0

  useEffect(() => {
    const ahead = Array.from({ length: parsedAhead }, (_, n) => units.at(top.index + n) ?? [])
    parseAhead(ahead.flat())
  }, [units, top])

  const [opened, setOpened] = useState(noMessages)
  // Messages that a link or the find bar has led to.
  const [revealed, setRevealed] = useState(noMessages)
  const rows = useMemo(() => {
    const needsRow = (unit: Unit): boolean => revealed.has(unit.message) || isAnnotated(unit)
    return rowsOf(units, { opened, showHidden, needsRow })
  }, [units, opened, showHidden, revealed, isAnnotated])
  const reveal = useCallback((message: MessageId) => {
    for (const set of [setOpened, setRevealed]) set((before) => new Set(before).add(message))
  }, [])
  const jump = useJump({ path, total: known, virtual, scroller })
  const finding = useFindBar({ path, total, units, rows, showHidden, top: topNow, reveal, jump, virtual, scroller })
  const toggleFold = useCallback(
    ({ messages, open }: Fold) =>
      setOpened((before) => {
        const next = new Set(before)
        for (const message of messages) {
          if (open) next.delete(message)
          else next.add(message)
        }
        return next
      }),
    [],
  )

  const ready = known !== undefined
  const isLoaded = ready || units.error !== null
  useEffect(() => {
    if (!isLoaded) return
    const timer = setTimeout(shown, afterTextMs)
    return () => clearTimeout(timer)
  }, [isLoaded, shown])
  useEffect(() => {
    if (document.activeElement?.matches('body, main')) scroller.current?.focus({ preventScroll: true })
  }, [])

  return {
    frame,
    virtual,
    scroller,
    top,
    topNow,
    place,
    units,
    total,
    ready,
    rows,
    reveal,
    toggleFold,
    jump,
    finding,
    /** Whether the main title has scrolled out of view. */
    titled: useTopIndex(top, (index) => index > 0),
    cache: position && position.total === total ? position.cache : undefined,
    // Near the end, the start can scroll to the top only once the row after it has been measured.
    keep: [jump.current, start === undefined ? undefined : start + 1],
  }
}
