/** The frame of every dialog that sends library content: its card, its fields, the marked preview, and a footer that stays in view. */

import { type ReactNode, useState } from 'react'
import { type PolicyInput, widensQuote } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { useIsAway } from '../../../app/offline-context.tsx'
import type { Call } from '../../../client.ts'
import type { NameSearch } from '../../../queries/share-preview.ts'
import { useWrite, type WriteOptions } from '../../../queries/write.ts'
import { Button } from '../../button.tsx'
import { useMedia } from '../../hooks/use-media.ts'
import { ErrorNotice, Notice } from '../../notice.tsx'
import dialog from '../../overlays/dialog.module.css'
import { Modal } from '../../overlays/modal.tsx'
import { LeftOut } from '../sharing/left-out.tsx'
import { NameModelNotice } from '../sharing/name-model.tsx'
import { NotUnderstood } from '../sharing/not-understood.tsx'
import { FileNotes, Stakeholders, UncheckedFiles } from '../sharing/share-checks.tsx'
import social from '../social.module.css'
import { FindList } from './find-list.tsx'
import { PersonalDocuments } from './personal-documents.tsx'
import { PreviewCard } from './preview-card.tsx'
import { ResultNotes } from './result-notes.tsx'
import css from './review.module.css'
import { ReviewLine, useLeftSentence, useVisibleSentence } from './review-line.tsx'
import { ReviewText } from './review-text.tsx'
import { TrimState } from './trim-controls.tsx'
import type { Review } from './use-review.ts'

interface Props {
  title: string
  close(): void
  review: Review
  search: NameSearch
  policy: PolicyInput
  /** Puts the fields beside the preview, where there is room. */
  isWide?: boolean
  /** Above the preview: why it is missing, for example. */
  notice?: ReactNode
  /** Who can read the result. */
  hint?: ReactNode
  actions: ReactNode
  children?: ReactNode
}

export function ReviewDialog({ title, close, review, search, policy, isWide, notice, hint, actions, children }: Props) {
  const text = useText()
  const { preview } = review
  const isAway = useIsAway()
  const hasColumns = useMedia('(width >= 56rem)') && isWide
  // Recipients do not see the offer, so it stands apart from the preview, and never pushes it down.
  // It belongs to the list of finds, so that a first share does not have to decide about it.
  const isOffered = review.isListOpen || Boolean(search.model?.error)
  const offer = preview && !search.isUnfinished && isOffered && <NameModelNotice search={search} />
  const card = preview?.highlight && <PreviewCard review={review} preview={preview} isLimited={Boolean(policy.maxViews)} />
  return (
    <Modal title={title} close={close} className={`${css.frame} ${isWide ? css.wide : ''}`}>
      <div className={css.body}>
        {!hasColumns && (
          <div className={css.top} data-awaited={(isWide && !preview && !isAway) || undefined}>
            {card}
          </div>
        )}
        <div className={css.fields}>
          {children}
          {hasColumns && offer}
        </div>
        <div ref={review.root} className={css.pane}>
          {notice}
          {hasColumns && card}
          {preview && (
            <>
              <NotUnderstood sessions={preview.notUnderstood} />
              <LeftOut {...review} omitted={preview.omitted} />
              <PersonalDocuments review={review} />
              <ResultNotes review={review} preview={preview} />
              <UncheckedFiles {...review} preview={preview} />
              {widensQuote(preview.privateQuote, policy) && <Notice kind="warning">{text('redaction.quote')}</Notice>}
              <Stakeholders {...review} preview={preview} />
              {preview.nameModel && preview.otherLanguage && <p className={social.soft}>{text('redaction.language')}</p>}
              {/* Notes to the author stay above this heading. */}
              <p className={css.heading}>
                <b>{text('social.share.preview')}</b>{' '}
                {Boolean(preview.messageIds?.length) && <TrimState editing={review.editing} />}
              </p>
              {(review.finds.length > 0 || card) && !review.isListOpen && (
                <p className={social.soft}>
                  {text(card && review.editing.canHighlight ? 'redaction.hint.card' : 'redaction.hint')}{' '}
                  {review.finds.length > 0 && text('redaction.hint.marks')}
                </p>
              )}
              <ReviewText review={review} preview={preview} />
              {review.isListOpen ? <FindList review={review} /> : <FileNotes {...review} preview={preview} />}
            </>
          )}
        </div>
        {!hasColumns && <div className={css.offer}>{offer}</div>}
      </div>
      <div className={css.footer}>
        {search.isUnfinished && <NameModelNotice search={search} />}
        <ReviewLine review={review} />
        <div className={css.actions}>
          <p className={social.soft} role="status">
            {hint}
          </p>
          {actions}
        </div>
      </div>
    </Modal>
  )
}

interface SendProps<Answer> extends WriteOptions<void, Answer> {
  review: Review
  /** The content goes where it cannot be taken back: into a file, behind a link or to the public. */
  isExposed: boolean
  label: string
  disabled: boolean
  action(call: Call): Promise<Answer>
}

/** Asks first if exposed content shows details that the user has not looked at. */
export function SendButton<Answer>({ review, isExposed, label, disabled, action, ...options }: SendProps<Answer>) {
  const text = useText()
  const { run, error, isPending } = useWrite(action, options)
  const [isAsking, setAsking] = useState(false)
  const sentence = useVisibleSentence(review.details)
  const left = useLeftSentence(review)
  function send(): void {
    setAsking(false)
    void run()
  }
  return (
    <>
      <Button
        kind="primary"
        disabled={disabled}
        aria-busy={isPending}
        onClick={({ detail }) => {
          if (detail > 1 || isPending) return
          if (isExposed && review.hasUnseen) setAsking(true)
          else send()
        }}
      >
        {label}
      </Button>
      <ErrorNotice error={error} />
      {isAsking && (
        <Modal title={text('redaction.ask.title')} close={() => setAsking(false)}>
          <p>
            {sentence} {text('redaction.ask')} {left}
          </p>
          <div className={dialog.actions}>
            <Button onClick={send}>{text('redaction.ask.keep')}</Button>
            <Button
              kind="primary"
              data-autofocus
              onClick={() => {
                review.hideAll()
                setAsking(false)
              }}
            >
              {text('redaction.hide.all')}
            </Button>
          </div>
        </Modal>
      )}
    </>
  )
}
