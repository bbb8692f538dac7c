/** What to check before sharing: how much is selected, finds that may be secrets, and a quote that would reach new people. */
import { type PolicyInput, type SharePreview, type ShareSource, widensQuote } from '../../../node-core/contract/api/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { Notice } from '../notice.tsx'
import { Checkbox } from './controls.tsx'
import { toggled } from './share-policy.tsx'
import css from './social.module.css'

export function ShareChecks({
  preview: { parts, uncertain, privateQuote },
  source,
  change,
  policy,
}: {
  preview: SharePreview
  source: ShareSource
  change(changes: ShareSource): void
  policy: PolicyInput
}) {
  const text = useText()
  return (
    <>
      {parts.total > 0 && <p className={css.soft}>{text('redaction.parts', parts)}</p>}
      {parts.total > 1 && parts.shared === parts.total && <p className={css.soft}>{text('redaction.parts.choose')}</p>}
      {uncertain.length > 0 && (
        <section aria-label={text('redaction.uncertain')}>
          <p>{text('redaction.uncertain')}</p>
          {uncertain.map(({ id, text: found }) => (
            <Checkbox
              key={id}
              label={text('social.share.redact', { text: found.slice(0, 80) })}
              checked={source.accept?.includes(id) ?? false}
              onChange={() => change({ accept: toggled(source.accept, id) })}
            />
          ))}
        </section>
      )}
      {widensQuote(privateQuote, policy) && <Notice kind="warning">{text('redaction.quote')}</Notice>}
    </>
  )
}
