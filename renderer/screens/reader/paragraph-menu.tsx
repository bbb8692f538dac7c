/** Selecting text with a finger is fiddly, so a tap on a paragraph opens a menu for all of it. */
import { MenuProvider } from '@ariakit/react'
import { Copy, Share2 } from 'lucide-react'
import { lazy, type RefObject, Suspense, useEffect, useState } from 'react'
import { MAX_HIGHLIGHT_INPUT, type ShareSource } from '../../../node-core/contract/api/social/shares.ts'
import { asWritten } from '../../../node-core/text/passages.ts'
import { useText } from '../../app/language/language.tsx'
import { copyText } from '../../components/copy-text.ts'
import { type Action, PopupMenu } from '../../components/overlays/popup-menu.tsx'
import { useToast } from '../../components/overlays/toasts.tsx'
import type { Unit } from '../../queries/library/units.ts'
import css from './paragraph-menu.module.css'

const ShareDialog = lazy(() => import('../../components/social/sharing/share-dialog.tsx'))

export interface Paragraph {
  readonly index: number
  readonly unit: Unit
  /** The unit's text, or the tapped item of a list. */
  readonly words: string
  readonly isItem: boolean
}
interface Tap {
  readonly index: number
  readonly item: string | undefined
  /** The unit's text without its Markdown. */
  readonly shown: string
  readonly x: number
  readonly y: number
}

const textKinds: readonly Unit['kind'][] = ['prose', 'heading', 'list', 'quote', 'code', 'table', 'math']
const interactive = 'a, button, summary, img, input, textarea, label, [role="button"], [contenteditable]'
const START_LENGTH = 300

/** A typeset formula holds its text three times. This keeps its source. */
function shownText(content: Element): string {
  const copy = content.cloneNode(true) as Element
  for (const formula of copy.querySelectorAll('.katex'))
    formula.replaceWith(formula.querySelector('annotation')?.textContent ?? '')
  return copy.textContent
}

function tapOf({ target, clientX: x, clientY: y }: MouseEvent): Tap | undefined {
  if (!(target instanceof Element) || target.closest(interactive)) return undefined
  const content = target.closest('article[data-index] [data-unit]')
  if (!content) return undefined
  const item = target.closest('[data-unit] li')?.textContent.trim()
  return { index: Number(content.closest('article')?.dataset['index']), item, shown: shownText(content), x, y }
}

export function ParagraphMenu(props: {
  scroller: RefObject<HTMLElement | null>
  unitAt(index: number): Unit | undefined
  /** The reader's own actions, which come first. */
  actions(paragraph: Paragraph): readonly (Action | false)[]
  /** The share that has the paragraph as its highlight. Undefined if it may not be shared. */
  highlight?: ((paragraph: Paragraph) => ShareSource | undefined) | undefined
  disabled?: boolean
}) {
  const { scroller, disabled } = props
  const text = useText()
  const toast = useToast()
  const [tap, setTap] = useState<Tap>()
  const [sharing, setSharing] = useState<ShareSource>()
  useEffect(() => {
    const abort = new AbortController()
    // Safari reports every click as a mouse's. A tap that ends a selection does only that.
    let isTap = false
    const pressed = ({ pointerType }: PointerEvent): void => {
      isTap = pointerType === 'touch' && !disabled && getSelection()?.isCollapsed !== false
    }
    scroller.current?.addEventListener('pointerdown', pressed, { signal: abort.signal })
    scroller.current?.addEventListener('click', (event) => isTap && setTap(tapOf(event)), { signal: abort.signal })
    return () => abort.abort()
  }, [scroller, disabled])

  if (sharing)
    return (
      <Suspense>
        <ShareDialog initial={sharing} share={undefined} close={() => setSharing(undefined)} />
      </Suspense>
    )
  const unit = tap && props.unitAt(tap.index)
  if (!tap || !unit || !textKinds.includes(unit.kind)) return null
  // An item with a formula or a citation reads differently from its source, and could not be found there.
  const item = tap.item ? asWritten(unit.text, tap.item) : undefined
  const words = item ?? (unit.code ?? unit.text).trim()
  const paragraph = { index: tap.index, unit, words: words.slice(0, MAX_HIGHLIGHT_INPUT), isItem: item !== undefined }
  const source = props.highlight?.(paragraph)
  function share(): void {
    setTap(undefined)
    setSharing(source)
  }
  const copy = (): void =>
    void copyText(words).then((done) => toast({ words: text(done ? 'reader.copied' : 'app.copy.refused'), isBrief: done }))
  return (
    <MenuProvider open setOpen={(open) => !open && setTap(undefined)}>
      <PopupMenu
        aria-label={text('reader.paragraph')}
        getAnchorRect={() => tap}
        autoFocusOnHide={false}
        groups={[
          [
            ...props.actions(paragraph),
            source !== undefined && {
              name: text(source.quote ? 'social.action.quote' : 'reader.share.highlight'),
              icon: Share2,
              act: share,
            },
            { name: text('reader.chosen.copy'), icon: Copy, act: copy },
          ],
        ]}
      >
        <p className={css.start} dir="auto" aria-hidden>
          {((item && tap.item) ?? unit.code ?? tap.shown).slice(0, START_LENGTH)}
        </p>
      </PopupMenu>
    </MenuProvider>
  )
}
