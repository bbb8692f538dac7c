/** The state of a review: what is hidden, which find is the current one, and what the user has looked at. */

import { useMemo, useRef, useState } from 'react'
import type { Mark } from '../../../../node-core/contract/api/social/share-preview.ts'
import type { ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { type Find, findsOf, withChoice, withPhrases } from './finds.ts'
import { type Subject, useEditing } from './use-editing.ts'

const NO_TAPS: ReadonlyMap<string, boolean> = new Map()
const isDetail = ({ kind }: Pick<Find, 'kind'>): boolean => kind !== 'word' && kind !== 'custom'

export function useReview(subject: Subject) {
  const { preview, source, change, isCurrent } = subject
  const editing = useEditing(subject)
  const root = useRef<HTMLDivElement>(null)
  // A tap shows at once. The node's next preview replaces it, and nothing can be sent before that.
  const [taps, setTaps] = useState(NO_TAPS)
  if (isCurrent && taps !== NO_TAPS) setTaps(NO_TAPS)
  const [current, setCurrent] = useState<string>()
  const [seen, setSeen] = useState<ReadonlySet<string>>(new Set())
  const [isListOpen, setListOpen] = useState(false)
  const [refusal, setRefusal] = useState<'short' | 'long' | 'many'>()
  // In a plain post, the user has only just chosen the words.
  const isLibraryContent = preview?.nameModel !== undefined
  const marked = useMemo(() => {
    const all = preview?.marked ?? []
    return isLibraryContent ? all : all.map((one) => ({ ...one, marks: one.marks.filter(({ kind }) => kind !== 'word') }))
  }, [preview?.marked, isLibraryContent])
  const finds = useMemo(() => findsOf(marked), [marked])
  const isHidden = ({ id, hidden }: Pick<Mark, 'id' | 'hidden'>): boolean => taps.get(id) ?? hidden
  const visible = finds.filter((find) => !isHidden(find))
  const details = visible.filter(isDetail)
  const idsOf = (list: readonly Find[]): string[] => list.map(({ id }) => id)
  const see = (ids: readonly string[]): void => setSeen(new Set([...seen, ...ids]))

  function apply(changes: ShareSource | undefined, ids: readonly string[], hide: boolean): void {
    setRefusal(changes ? undefined : 'many')
    if (!changes) return
    change(changes)
    setTaps(new Map([...taps, ...ids.map((id) => [id, hide] as const)]))
    see(ids)
  }
  const set = (ids: readonly string[], hide: boolean): void => apply(withChoice(source, ids, hide), ids, hide)

  return {
    root,
    editing,
    preview,
    source,
    change,
    marked,
    finds,
    taps,
    /** The preview may still have words that the user has just hidden. */
    isOutdated: taps !== NO_TAPS,
    current,
    refusal,
    isListOpen,
    isHidden,
    set,
    /** The visible finds, without doubtful words. */
    details,
    words: visible.filter(({ kind }) => kind === 'word'),
    hasUnseen: isLibraryContent && details.some(({ id }) => !seen.has(id)),
    toggle(mark: Pick<Mark, 'id' | 'hidden'>): void {
      setCurrent(mark.id)
      set([mark.id], !isHidden(mark))
    },
    hideAll(): void {
      const ids = new Set(idsOf(finds.filter(isDetail)))
      apply({ hidePersonal: true, hideSecrets: true, keep: source.keep?.filter((id) => !ids.has(id)) ?? [] }, [...ids], true)
    },
    hideTexts(texts: readonly string[]): boolean {
      const redact = withPhrases(source, texts)
      setRefusal(typeof redact === 'string' ? redact : undefined)
      if (typeof redact === 'string') return false
      // The same text may have been hidden, and then shown again.
      const again = idsOf(
        finds.filter(
          ({ kind, text }) => kind === 'custom' && texts.some((one) => one.toLowerCase().includes(text.toLowerCase())),
        ),
      )
      apply({ redact, keep: source.keep?.filter((id) => !again.includes(id)) ?? [] }, again, true)
      return true
    },
    showList(isOpen: boolean): void {
      setListOpen(isOpen)
      if (isOpen) see(idsOf(finds))
    },
    /** Moves the focus to the next or previous find. */
    step(by: 1 | -1): void {
      const at = finds.findIndex(({ id }) => id === current)
      const find = finds.at(at < 0 ? Math.min(by, 0) : (at + by) % finds.length)
      if (!find) return
      setListOpen(false)
      setCurrent(find.id)
      see([find.id])
      requestAnimationFrame(() => {
        const mark = root.current?.querySelector<HTMLElement>(`[data-find="${find.id}"]`)
        mark?.closest('details')?.setAttribute('open', '')
        mark?.focus({ preventScroll: true })
        mark?.scrollIntoView({ block: 'center' })
      })
    },
  }
}
export type Review = ReturnType<typeof useReview>
