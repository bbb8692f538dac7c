/** The name model in a preview: its offer, and how far it has read. */
import { MAX_MODEL_CHARACTERS } from '../../../../node-core/contract/api/models.ts'
import { errorOf } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import type { NameSearch } from '../../../queries/share-preview.ts'
import { Disclosure } from '../../forms/disclosure.tsx'
import { Checkbox } from '../../forms/fields.tsx'
import { ErrorNotice, Notice } from '../../notice.tsx'
import { Progress } from '../../progress.tsx'
import css from '../social.module.css'
import { ModelInstallation } from './model-installation.tsx'

export function NameModelNotice({ search: { model, progress, isUnfinished, isSkipped, setSkipped } }: { search: NameSearch }) {
  const text = useText()
  if (!progress || !(isUnfinished || model?.offered)) return null
  const { state, read, total, error } = progress
  if (model?.state === 'absent' && !model.error && !isUnfinished)
    return (
      <Disclosure title={text('redaction.model.offer')}>
        <ModelInstallation model={model} isOffer />
      </Disclosure>
    )
  return (
    <Notice kind={state === 'failed' || state === 'too-long' ? 'warning' : 'note'}>
      <section className={css.stack} aria-label={text('redaction.model')}>
        {model && model.state !== 'installed' ? (
          <ModelInstallation model={model} isOffer />
        ) : (
          error && <ErrorNotice error={errorOf(error)} />
        )}
        {state === 'reading' && (
          <>
            <p role="status">{text(isSkipped ? 'redaction.model.stopped' : 'redaction.model.reading')}</p>
            <Progress label={text('redaction.model.reading')} part={read / total} />
          </>
        )}
        {state === 'too-long' && <p>{text('redaction.model.too-long', { count: MAX_MODEL_CHARACTERS })}</p>}
        {isUnfinished && (
          <Checkbox
            label={text('redaction.model.skip')}
            checked={isSkipped}
            onChange={({ target }) => setSkipped(target.checked)}
          />
        )}
      </section>
    </Notice>
  )
}
