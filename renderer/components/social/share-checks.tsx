/** Checks before sharing: possible secrets, and a quote that would reach new people. */
import {
  type PolicyInput,
  type SharePreview,
  type ShareSource,
  widensQuote,
} from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { Notice } from '../notice.tsx'
import { Checkbox } from './controls.tsx'
import { toggled } from './share-policy.tsx'

export function ShareChecks({
  preview: { uncertain, privateQuote },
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
      {uncertain.length > 0 && (
        <Notice kind="warning">
          <section aria-label={text('redaction.uncertain')}>
            <p>{text('redaction.uncertain')}</p>
            {uncertain.map(({ id, text: found }) => (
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
      {widensQuote(privateQuote, policy) && <Notice kind="warning">{text('redaction.quote')}</Notice>}
    </>
  )
}
