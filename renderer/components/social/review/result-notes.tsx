/** What a preview says about sources, the versions of documents, code that redaction breaks, and the author's uploads. */
import type { SharedVersion, SharePreview } from '../../../../node-core/contract/api/social/share-preview.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../button.tsx'
import { Checkbox } from '../../forms/fields.tsx'
import { Notice } from '../../notice.tsx'
import { toggled } from '../sharing/share-policy.tsx'
import social from '../social.module.css'
import css from './editing.module.css'
import { OwnNameQuestion } from './own-name.tsx'
import type { Review } from './use-review.ts'

interface Props {
  review: Review
  preview: SharePreview
}

export function ResultNotes({ review, preview }: Props) {
  const text = useText()
  const { sources, versions = [], gainsResults, brokenCode } = preview
  return (
    <>
      {gainsResults && <Notice kind="warning">{text('redaction.results.gained')}</Notice>}
      {brokenCode && <Notice kind="warning">{text('redaction.code.broken', { count: brokenCode })}</Notice>}
      <OwnNameQuestion review={review} />
      <Uploads review={review} preview={preview} />
      {[...Map.groupBy(versions, ({ document }) => document)].map(([document, own]) => (
        <Versions key={document} review={review} versions={own} />
      ))}
      {sources && (
        <p className={social.soft}>
          {sources.shared > 0 && text('redaction.sources.shared', { count: sources.shared })}{' '}
          {sources.leftOut > 0 && text('redaction.sources.left-out', { count: sources.leftOut })}
        </p>
      )}
    </>
  )
}

function Versions({ review: { source, change }, versions }: { review: Review; versions: readonly SharedVersion[] }) {
  const text = useText()
  const shared = versions.filter((version) => version.shared)
  const title = versions.findLast((version) => version.title)?.title ?? text('content.artifact.text')
  const ids = shared.map(({ unit }) => unit)
  const others = (source.versions ?? []).filter((id) => !versions.some(({ unit }) => unit === id))
  const summary = { title, numbers: shared.map(({ number }) => number).join(', '), count: shared.length }
  return (
    <>
      {shared.some(({ unsharedEdits }) => unsharedEdits) && (
        <Notice kind="warning">{text('redaction.versions.unshared', { title })}</Notice>
      )}
      {(versions.length > 1 || shared.length === 0) && (
        <details className={css.versions}>
          <summary>{text('redaction.versions', summary)}</summary>
          <p className={social.soft}>{text('redaction.versions.hint')}</p>
          {versions.map(({ unit, number, shared: isShared }) => (
            <Checkbox
              key={unit}
              label={text('redaction.versions.one', { number })}
              checked={isShared}
              disabled={isShared && shared.length === 1}
              onChange={() => change({ versions: [...others, ...toggled(ids, unit)] })}
            />
          ))}
        </details>
      )}
    </>
  )
}

function Uploads({ review: { editing }, preview: { files, content, highlight } }: Props) {
  const text = useText()
  const uploads = files.flatMap(({ origin, attachment = -1 }) => {
    const [file, index] = [content.attachments[attachment], content.units.findIndex((unit) => unit.attachment === attachment)]
    return origin === 'uploaded' && file ? { ...file, index, isOnCard: highlight?.picture === attachment } : []
  })
  if (uploads.length === 0) return null
  const heading = text('redaction.uploads', { count: uploads.length })
  return (
    <section className={css.uploads} aria-label={heading}>
      <p>{heading}</p>
      <ul>
        {uploads.map(({ index, kind, name, isOnCard }) => (
          <li key={index}>
            <bdi>{name}</bdi>
            {kind === 'image' && editing.canHighlight && (
              <Button
                kind="quiet"
                aria-pressed={isOnCard}
                onClick={() => (isOnCard ? editing.setHighlight('') : editing.highlightUnits([index]))}
              >
                {text('redaction.uploads.card')}
              </Button>
            )}
            {editing.canLeaveOut([index]) && (
              <Button kind="quiet" onClick={() => editing.leaveOut([index])}>
                {text('redaction.document.leave-out')}
              </Button>
            )}
          </li>
        ))}
      </ul>
    </section>
  )
}
