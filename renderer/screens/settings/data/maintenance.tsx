import { store } from '../../../../node-core/contract/api/store.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import { Actions } from '../../../components/parts.tsx'
import { useMaintenance } from '../../../queries/maintenance.ts'
import css from '../saving.module.css'

/** Maximum problems to list. There can be thousands. */
const most = 20

/** A maintenance task with its description, progress and result. */
export function Maintenance({ kind }: { kind: 'verify' | 'rebuild' }) {
  const text = useText()
  const { currentState, start } = useMaintenance(kind)
  const found = currentState.state === 'done' ? currentState.found : []
  return (
    <>
      <p>{text(`settings.maintenance.${kind}.text`)}</p>
      <Actions>
        {currentState.state === 'running' ? (
          <>
            <progress aria-label={text(`settings.maintenance.${kind}`)} value={currentState.share} />
            <Button onClick={currentState.stop}>{text('app.cancel')}</Button>
          </>
        ) : (
          <Button onClick={start}>{text(`settings.maintenance.${kind}`)}</Button>
        )}
      </Actions>
      <p role="status" className={css.said}>
        {currentState.state === 'done' && found.length === 0 && text(`settings.maintenance.${kind}.done`)}
      </p>
      {found.length > 0 && (
        <Notice kind="danger">
          <p>{text('settings.maintenance.found', { count: found.length })}</p>
          <ul lang="en" dir="ltr">
            {found.slice(0, most).map(({ where, what }) => (
              <li key={`${where} ${what}`}>
                {where}: {what}
              </li>
            ))}
          </ul>
        </Notice>
      )}
      {currentState.state === 'failed' && <ErrorNotice error={currentState.error} />}
    </>
  )
}

/** Fixes timestamps from a wrong clock, which also clears the warning. */
export function Redate() {
  const text = useText()
  return (
    <Actions>
      <ActionButton label={text('settings.maintenance.redate')} action={(call) => call(store['doctor.redate'], {})} />
    </Actions>
  )
}
