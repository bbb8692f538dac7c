/** A local model's offer, download and removal. */
import { type ModelId, models } from '../../../../node-core/contract/api/models.ts'
import { errorOf } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { type ListedModel, useModel } from '../../../queries/models.ts'
import { ActionButton } from '../../forms/action-button.tsx'
import { ErrorNotice } from '../../notice.tsx'
import { PageSection } from '../../parts.tsx'
import { Progress } from '../../progress.tsx'
import css from '../social.module.css'

const megabytes = (bytes: number): number => Math.round(bytes / 1e6)

const titles = { names: 'redaction.model', search: 'search.model' } as const

export function ModelInstallation({ model, isOffer = false }: { model: ListedModel; isOffer?: boolean }) {
  const text = useText()
  const { id, state, hub, error, mayInstall, receivedBytes, downloadBytes, diskBytes } = model
  const values = { hub, size: megabytes(downloadBytes), received: megabytes(receivedBytes), disk: megabytes(diskBytes) }
  const button = (verb: 'install' | 'remove' | 'decline', label = text(`redaction.model.${verb}`, values)) => (
    <ActionButton label={label} action={(call) => call(models[`models.${verb}`], { model: id })} />
  )
  return (
    <div className={css.stack}>
      <p>{text(id === 'names' ? `redaction.model.${state}` : `search.model.${state}`, values)}</p>
      {state === 'installing' && (
        <Progress label={text(titles[id])} part={receivedBytes < downloadBytes ? receivedBytes / downloadBytes : undefined} />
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

export function ModelSettings({ id }: { id: ModelId }) {
  const text = useText()
  const model = useModel(id)
  return (
    model && (
      <PageSection title={text(titles[id])}>
        <ModelInstallation model={model} />
      </PageSection>
    )
  )
}
