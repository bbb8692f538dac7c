/** Names each pasted or attached document that is personal as a whole, and offers to leave it out. */
import type { ReactNode } from 'react'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../button.tsx'
import { Notice } from '../../notice.tsx'
import css from './review.module.css'
import type { Review } from './use-review.ts'

/** A document's first line, with the preview's chips in place of what is hidden. */
function FirstLine({ line, review }: { line: string; review: Review }) {
  const { text = line, marks = [] } = review.marked.find((one) => one.text.includes(line)) ?? {}
  let at = text.indexOf(line)
  const end = at + line.length
  const pieces: ReactNode[] = []
  for (const mark of marks) {
    if (mark.end <= at || mark.start >= end || !review.isHidden(mark)) continue
    pieces.push(
      text.slice(at, Math.max(at, mark.start)),
      <span key={mark.start} className={css.mark} data-hidden>
        {mark.replacement ?? '[redacted]'}
      </span>,
    )
    at = mark.end
  }
  return (
    <q dir="auto">
      {pieces}
      {text.slice(at, Math.max(at, end))}
    </q>
  )
}

export function PersonalDocuments({ review }: { review: Review }) {
  const text = useText()
  // In a plain post, the user has only just chosen the words.
  const documents = (review.preview?.nameModel && review.preview.documents) || []
  return documents.map(({ id, kind, text: firstLine, applied }) => {
    const isLeftOut = review.isHidden({ id, hidden: applied })
    return (
      <Notice key={id} kind="warning">
        <div className={css.document}>
          <p>
            {text(isLeftOut ? 'redaction.document.left-out' : `redaction.document.${kind}`)}{' '}
            {!isLeftOut && <FirstLine line={firstLine} review={review} />}
          </p>
          <Button onClick={() => review.set([id], !isLeftOut)}>
            {text(isLeftOut ? 'redaction.document.put-back' : 'redaction.document.leave-out')}
          </Button>
        </div>
      </Notice>
    )
  })
}
