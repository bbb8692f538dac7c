/** Chooses the passage that a reply is about: from the selection or, without a pointer, by typing it. */
import { TextQuote, X } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'
import { MAX_REPLY_LENGTH } from '../../../node-core/contract/api/social/feed.ts'
import { useText } from '../../app/language/language.tsx'
import { Button, IconButton } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { LimitNote } from '../../components/forms/fields.tsx'
import css from './discussion.module.css'

export interface Quote {
  quote: string
  unit?: number
}

/** The selected text, cut to the code block or the unit in which it begins. */
function selectedPassage(): Quote | undefined {
  const selection = getSelection()
  if (!selection || selection.isCollapsed) return undefined
  const range = selection.getRangeAt(0).cloneRange()
  const { startContainer } = range
  const start = startContainer instanceof Element ? startContainer : startContainer.parentElement
  const unit = start?.closest<HTMLElement>('[data-unit]')
  const block = start?.closest('pre') ?? unit
  if (!unit || !block) return undefined
  if (!block.contains(range.endContainer)) range.setEndAfter(block)
  const lines = block.matches('.v-diff') ? [...range.cloneContents().childNodes].map((line) => line.textContent) : []
  const isOneLine = range.commonAncestorContainer !== block
  const quote = (isOneLine || lines.length === 0 ? range.toString() : lines.join('\n')).trim().slice(0, MAX_REPLY_LENGTH)
  return quote ? { quote, unit: Number(unit.dataset['unit']) } : undefined
}

export function QuoteButton({ choose }: { choose(quote: Quote): void }) {
  const text = useText()
  const [selected, setSelected] = useState<Quote>()
  useEffect(() => {
    const read = (): void => setSelected(selectedPassage())
    document.addEventListener('selectionchange', read)
    return () => document.removeEventListener('selectionchange', read)
  }, [])
  return (
    <>
      <IconButton label={text('updates.quote')} onClick={() => choose(selected ?? { quote: '' })}>
        <TextQuote size={16} aria-hidden />
      </IconButton>
      {selected && (
        <div className={css.offer}>
          {/* Pressing the button would otherwise end the selection, and so remove the button. */}
          <Button kind="primary" onPointerDown={(event) => event.preventDefault()} onClick={() => choose(selected)}>
            {text('updates.quote.selection')}
          </Button>
        </div>
      )}
    </>
  )
}

export function QuoteField({ value, change }: { value: Quote; change(quote: Quote | undefined): void }) {
  const text = useText()
  const field = useRef<HTMLTextAreaElement>(null)
  return (
    <>
      <div className={css.quoting}>
        <textarea
          ref={field}
          className={fields.field}
          aria-label={text('updates.quote.passage')}
          placeholder={text('updates.quote.hint')}
          dir="auto"
          rows={2}
          // biome-ignore lint/a11y/noAutofocus: the user has just asked to type a passage.
          autoFocus={value.quote === ''}
          value={value.quote}
          onChange={({ target }) => change({ ...value, quote: target.value })}
        />
        <IconButton label={text('updates.quote.remove')} onClick={() => change(undefined)}>
          <X size={16} aria-hidden />
        </IconButton>
      </div>
      <LimitNote field={field} limit={MAX_REPLY_LENGTH} />
    </>
  )
}
