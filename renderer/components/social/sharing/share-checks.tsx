/** What a preview says beside its text: files that cannot be checked, what was done to the others, and who is asked for consent. */
import type { SharePreview } from '../../../../node-core/contract/api/social/share-preview.ts'
import type { ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../button.tsx'
import { Checkbox, Field } from '../../forms/fields.tsx'
import { Notice } from '../../notice.tsx'
import css from '../social.module.css'
import { fileNote } from './file-notes.ts'
import { toggled } from './share-policy.tsx'

interface Props {
  preview: SharePreview
  source: ShareSource
  change(changes: ShareSource): void
}

export function UncheckedFiles({ preview: { files }, source, change }: Props) {
  const text = useText()
  const unchecked = files.filter(({ status }) => status === 'unchecked')
  const ticked = source.unchecked ?? unchecked.map(({ unit }) => unit)
  if (unchecked.length === 0) return null
  return (
    <Notice kind="warning">
      <section aria-label={text('redaction.files')}>
        <p>{text('redaction.files')}</p>
        {unchecked.map((file) => (
          <Checkbox
            key={file.unit}
            label={`${file.name}: ${fileNote(file, text)}`}
            checked={ticked.includes(file.unit)}
            onChange={() => change({ unchecked: toggled(ticked, file.unit) })}
          />
        ))}
      </section>
    </Notice>
  )
}

export function FileNotes({ preview: { files, content }, source: { alt = [] }, change }: Props) {
  const text = useText()
  return files
    .filter(({ status }) => status !== 'unchecked')
    .map(({ unit, name, status, attachment = -1 }) => (
      <div key={unit}>
        <p className={css.soft}>
          <bdi>{content.attachments[attachment]?.name ?? name}</bdi>: {fileNote({ status }, text)}
        </p>
        {status === 'stripped' && (
          <Field
            label={text('social.share.alt')}
            limit={1500}
            value={alt.find((one) => one.unit === unit)?.text ?? ''}
            onChange={({ target }) => change({ alt: [...alt.filter((one) => one.unit !== unit), { unit, text: target.value }] })}
          />
        )}
      </div>
    ))
}

export function Stakeholders({ preview: { stakeholders }, source: { redact = [] }, change }: Props) {
  const text = useText()
  return stakeholders.map(({ who, person, reachable }) => (
    <p key={who} className={css.soft}>
      {text(reachable ? 'social.share.asked' : 'social.share.unreachable', { name: person?.name ?? who })}
      {!reachable && (
        <Button kind="quiet" onClick={() => change({ redact: [...redact, who] })}>
          {text('social.share.redact', { text: who })}
        </Button>
      )}
    </p>
  ))
}
