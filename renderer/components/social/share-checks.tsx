/** Checks before sharing: personal details, possible secrets, files that cannot be checked, and a quote that would reach new people. */
import {
  type PolicyInput,
  type SharePreview,
  type ShareSource,
  widensQuote,
} from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { Notice } from '../notice.tsx'
import { Checkbox } from './controls.tsx'
import { fileNote } from './file-notes.ts'
import { NotUnderstood } from './not-understood.tsx'
import { PersonalFinds } from './personal-finds.tsx'
import { toggled } from './share-policy.tsx'

export function ShareChecks({
  preview: { uncertain, privateQuote, files, notUnderstood },
  source,
  change,
  policy,
  isFile = false,
}: {
  preview: SharePreview
  source: ShareSource
  change(changes: ShareSource): void
  policy: PolicyInput
  isFile?: boolean
}) {
  const text = useText()
  const personal = uncertain.filter((find) => find.personal)
  const secrets = uncertain.filter((find) => !find.personal)
  const unchecked = files.filter(({ status }) => status === 'unchecked')
  const ticked = source.unchecked ?? unchecked.map(({ unit }) => unit)
  return (
    <>
      {unchecked.length > 0 && (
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
      )}
      {personal.length > 0 && (
        <PersonalFinds finds={personal} source={source} change={change} reveal={isFile || !!policy.public} />
      )}
      {secrets.length > 0 && (
        <Notice kind="warning">
          <section aria-label={text('redaction.uncertain')}>
            <p>{text('redaction.uncertain')}</p>
            {secrets.map(({ id, text: found }) => (
              <Checkbox
                key={id}
                label={text('social.share.redact', { text: `${found.slice(0, 14)}…` })}
                checked={source.accept?.includes(id) ?? false}
                onChange={() => change({ accept: toggled(source.accept, id) })}
              />
            ))}
          </section>
        </Notice>
      )}
      <NotUnderstood sessions={notUnderstood} />
      {widensQuote(privateQuote, policy) && <Notice kind="warning">{text('redaction.quote')}</Notice>}
    </>
  )
}
