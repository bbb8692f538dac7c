/** The line beside the Share button: what is still visible, and the controls that hide it. */

import { ChevronDown, ChevronUp } from 'lucide-react'
import { useIntl } from 'react-intl'
import { MAX_CHOICES, MAX_PHRASES } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button, IconButton } from '../../button.tsx'
import type { Find } from './finds.ts'
import css from './review.module.css'
import { SelectionBar } from './trim-controls.tsx'
import type { Review } from './use-review.ts'

const counted = ['name', 'organization', 'health', 'money', 'contact', 'secret'] as const

/** Such as “2 people and a health detail are visible.” */
export function useVisibleSentence(details: readonly Find[]): string {
  const text = useText()
  const intl = useIntl()
  const byKind = Map.groupBy(details, ({ kind }) => (kind === 'uncertain' ? 'secret' : kind))
  const parts = counted.flatMap((kind) =>
    byKind.has(kind) ? text(`redaction.count.${kind}`, { count: byKind.get(kind)?.length }) : [],
  )
  const sentence = text('redaction.visible', { things: intl.formatList(parts), count: details.length })
  return sentence.charAt(0).toLocaleUpperCase(intl.locale) + sentence.slice(1)
}

/** The sentence that says “Hide all” skips the doubtful finds. Empty if there are none, or if that button is not shown. */
export function useLeftSentence({ details, words }: Review): string {
  const text = useText()
  return details.length > 0 && words.length > 0 ? text('redaction.doubtful.left') : ''
}

/** Most underlined words are harmless. They are worth a warning only to someone who hides personal details. */
const warnedWords = ({ words, source }: Review): readonly Find[] => (source.hidePersonal ? words : [])

/** What is still visible, or else what is hidden. */
export function useFindsLine(review: Review): string {
  const { finds, details, isHidden } = review
  const words = warnedWords(review)
  const text = useText()
  const sentence = useVisibleSentence(details)
  if (details.length > 0) return sentence
  if (finds.length === 0) return text('redaction.none')
  const hidden = finds.filter(isHidden).length
  const parts = [
    hidden > 0 && text('redaction.hidden', { count: hidden }),
    words.length > 0 && text('redaction.doubtful', { count: words.length }),
  ]
  return parts.filter(Boolean).join(' ') || text('redaction.read')
}

export function ReviewLine({ review }: { review: Review }) {
  const text = useText()
  const { preview, finds, details, refusal, isListOpen } = review
  const words = warnedWords(review)
  const line = useFindsLine(review)
  const left = useLeftSentence(review)
  if (!preview) return null
  const at = finds.findIndex(({ id }) => id === review.current)
  return (
    <div className={css.line} data-visible={details.length + words.length > 0 || undefined}>
      <SelectionBar review={review} preview={preview} />
      <p role="status">
        {line} {left && <span className={css.left}>{left}</span>}
      </p>
      {details.length + words.length > 0 && (
        <Button
          onClick={() =>
            details.length > 0
              ? review.hideAll()
              : review.set(
                  words.map(({ id }) => id),
                  true,
                )
          }
        >
          {text(details.length > 0 ? 'redaction.hide.all' : 'redaction.hide.words')}
        </Button>
      )}
      <div className={css.stepper}>
        {finds.length > 0 && (
          <>
            <IconButton label={text('places.share.previous')} onClick={() => review.step(-1)}>
              <ChevronUp size={16} aria-hidden />
            </IconButton>
            <IconButton label={text('places.share.next')} onClick={() => review.step(1)}>
              <ChevronDown size={16} aria-hidden />
            </IconButton>
            {at >= 0 && <span>{text('places.share.step', { at: at + 1, total: finds.length })}</span>}
          </>
        )}
        <Button kind="quiet" onClick={() => review.showList(!isListOpen)}>
          {text(isListOpen ? 'redaction.list.close' : 'redaction.list.open')}
        </Button>
      </div>
      {refusal && (
        <p role="alert" className={css.refusal}>
          {text(`redaction.refused.${refusal}`, { count: refusal === 'many' ? MAX_CHOICES : MAX_PHRASES })}
        </p>
      )}
    </div>
  )
}
