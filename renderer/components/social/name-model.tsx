/** The name model in a preview and in Settings: its offer, its download, and how far it has read. */
import { MAX_MODEL_CHARACTERS, models } from '../../../node-core/contract/api/models.ts'
import { errorOf } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { type NameSearch, useNameModel } from '../../queries/share-preview.ts'
import { ErrorNotice, Notice } from '../notice.tsx'
import { PageSection } from '../parts.tsx'
import { Progress } from '../progress.tsx'
import { ActionButton, Checkbox } from './controls.tsx'
import css from './social.module.css'

const megabytes = (bytes: number): number => Math.round(bytes / 1e6)

function Installation({ model, isOffer = false }: { model: NonNullable<NameSearch['model']>; isOffer?: boolean }) {
  const text = useText()
  const { id, state, hub, error, mayInstall, receivedBytes, downloadBytes, diskBytes } = model
  const values = { hub, size: megabytes(downloadBytes), received: megabytes(receivedBytes), disk: megabytes(diskBytes) }
  const button = (verb: 'install' | 'remove' | 'decline', label = text(`redaction.model.${verb}`, values)) => (
    <ActionButton label={label} action={(call) => call(models[`models.${verb}`], { model: id })} />
  )
  return (
    <div className={css.stack}>
      <p>{text(`redaction.model.${state}`, values)}</p>
      {state === 'installing' && (
        <Progress
          label={text('redaction.model')}
          part={receivedBytes < downloadBytes ? receivedBytes / downloadBytes : undefined}
        />
      )}
      {error && state !== 'installed' && <ErrorNotice error={errorOf(error)} />}
      {mayInstall ? (
        <div className={css.row}>
          {(state === 'absent' || state === 'damaged') && button('install')}
          {state === 'absent' && isOffer && button('decline')}
          {state !== 'absent' && button('remove', state === 'installing' ? text('redaction.model.cancel') : undefined)}
        </div>
      ) : (
        <p className={css.soft}>{text('redaction.model.operator')}</p>
      )}
    </div>
  )
}

export function NameModelSettings() {
  const text = useText()
  const model = useNameModel()
  return (
    model && (
      <PageSection title={text('redaction.model')}>
        <Installation model={model} />
      </PageSection>
    )
  )
}

export function NameModelNotice({ search: { model, progress, isUnfinished, isSkipped, setSkipped } }: { search: NameSearch }) {
  const text = useText()
  if (!progress || !(isUnfinished || model?.offered)) return null
  const { state, read, total, error } = progress
  return (
    <Notice kind={state === 'failed' || state === 'too-long' ? 'warning' : 'note'}>
      <section className={css.stack} aria-label={text('redaction.model')}>
        {model && model.state !== 'installed' ? (
          <Installation model={model} isOffer />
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
