/** The card that recipients will see, with other passages to choose as its highlight. */
import { RefreshCw, Star } from 'lucide-react'
import { useEffect, useMemo, useRef } from 'react'
import { stars } from '../../../../node-core/contract/api/library/bookmarks.ts'
import { type SharePreview, unitsBeforeRedaction } from '../../../../node-core/contract/api/social/share-preview.ts'
import { cardOf } from '../../../../node-core/contract/social/card.ts'
import { answerRanges, passageOf } from '../../../../node-core/contract/social/default-highlight.ts'
import { textIn } from '../../../../node-core/contract/social/highlight.ts'
import type { HighlightRange } from '../../../../node-core/contract/social/post.ts'
import { isSaid } from '../../../../node-core/contract/social/turns.ts'
import { plainLine } from '../../../../node-core/text/strip-markdown.ts'
import { CardView } from '../../../../node-core/view/card.ts'
import { KitContext } from '../../../../node-core/view/kit.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/api.ts'
import { usePreviewFiles } from '../../../queries/preview-files.ts'
import { Button } from '../../button.tsx'
import { appKit } from '../../content/kit.ts'
import { cardMedia } from '../posts/card-media.tsx'
import css from './editing.module.css'
import { conversationOf } from './trim.ts'
import type { Review } from './use-review.ts'

const STARS_SHOWN = 3

export function PreviewCard({ review, preview, isLimited }: { review: Review; preview: SharePreview; isLimited: boolean }) {
  const text = useText()
  const card = useMemo(() => cardOf({ ...preview, limited: isLimited }), [preview, isLimited])
  const box = useRef<HTMLElement>(null)
  const { highlight, cardUnit, pictures = [] } = review.source
  const chosen = highlight || cardUnit
  const load = usePreviewFiles(preview, pictures)
  const version = ['preview', ...preview.files.map(({ unit }) => unit), ...pictures.map(({ blob }) => blob)]
  // The card may be far above the passage that was chosen.
  useEffect(() => {
    if (chosen) box.current?.scrollIntoView({ block: 'start' })
  }, [chosen])
  return (
    <figure ref={box} className={css.card} aria-busy={review.isOutdated} aria-label={text('redaction.card')}>
      {review.editing.canHighlight && card.highlight && <Suggestions review={review} preview={preview} />}
      <KitContext value={appKit}>
        <CardView card={card} media={cardMedia({ card, attachments: preview.content.attachments, version, load })} />
      </KitContext>
    </figure>
  )
}

function Suggestions({ review: { editing, source }, preview }: { review: Review; preview: SharePreview }) {
  const text = useText()
  const { highlight, unitIds = [] } = preview
  const units = useMemo(() => unitsBeforeRedaction(preview), [preview])
  const answers = useMemo(() => answerRanges(units), [units])
  const conversation = conversationOf(source.items)
  const listed = useRead(stars['stars.list'], { conversation }, { enabled: conversation !== undefined }).data?.items ?? []
  const starred = listed.flatMap(({ target, rest }) => {
    const parts = new Set<string | undefined>([target, ...rest])
    const isStarred = (id?: string | null): boolean => !!id && (parts.has(id) || parts.has(id.slice(0, id.lastIndexOf('-'))))
    const indexes = units.flatMap((unit, index) => (isSaid(unit) && isStarred(unitIds[index]) ? index : []))
    const answered = indexes.filter((index) => units[index]?.role === 'assistant')
    const range = passageOf(units, answered.length > 0 ? answered : indexes)
    return range ? { target, range } : []
  })
  const choose = (range: HighlightRange): void => editing.setHighlight(textIn(units, range), range.unit)
  const others = answers.filter(({ unit }) => unit !== highlight?.unit)
  const next = others.find(({ unit }) => unit > (highlight?.unit ?? 0)) ?? others[0]
  return (
    <div className={css.suggestions}>
      <p aria-live="polite">{editing.wasHighlightLost && text('redaction.card.lost')}</p>
      {highlight?.chosen && (
        <Button kind="quiet" onClick={() => editing.setHighlight('')}>
          {text('redaction.card.reset')}
        </Button>
      )}
      {next && (
        <Button kind="quiet" onClick={() => choose(next)}>
          <RefreshCw size={16} aria-hidden />
          {text('redaction.card.next')}
        </Button>
      )}
      {starred.length > 0 && (
        <fieldset className={css.stars} aria-label={text('redaction.card.starred')}>
          {starred.slice(0, STARS_SHOWN).map(({ target, range }) => (
            <Button key={target} aria-pressed={range.unit === highlight?.unit} onClick={() => choose(range)}>
              <Star size={16} aria-hidden />
              <span dir="auto">{plainLine(textIn(units, range), 80)}</span>
            </Button>
          ))}
        </fieldset>
      )}
    </div>
  )
}
