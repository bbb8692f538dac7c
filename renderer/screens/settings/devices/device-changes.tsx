import { useState } from 'react'
import { useIntl } from 'react-intl'
import { type ChangesOfDevice, deviceChanges } from '../../../../node-core/contract/api/device-changes.ts'
import type { Did } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import fields from '../../../components/forms/fields.module.css'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { useRead } from '../../../queries/api.ts'
import { useWrite } from '../../../queries/write.ts'
import css from './device-changes.module.css'

const useWaitingChanges = () => useRead(deviceChanges['devices.changes'], {}, { watch: true })

/** A notice for each revoked device whose changes wait. */
export function WaitingChanges() {
  const text = useText()
  const { items = [] } = useWaitingChanges().data ?? {}
  const [shown, setShown] = useState<ChangesOfDevice>()
  return (
    <>
      {items.map((item) => (
        <Notice key={item.device} kind="warning">
          <p>
            {text('problems.changes-waiting', { subject: item.name })} {item.pauses && text('error.review-needed')}
          </p>
          <Button kind="quiet" onClick={() => setShown(item)}>
            {text('problems.changes-waiting.action')}
          </Button>
        </Notice>
      ))}
      {shown && <ReviewChanges device={shown.device} name={shown.name} close={() => setShown(undefined)} />}
    </>
  )
}

/** Asks which of a revoked device's changes to keep. */
export function ReviewChanges({ device, name, close }: { device: Did; name: string; close(): void }) {
  const text = useText()
  const { data, error, isFetching } = useWaitingChanges()
  const item = data?.items.find((one) => one.device === device)
  return (
    <Modal title={text('devices.changes.title', { name })} close={close}>
      {item ? (
        // New changes start a new form, so that nothing is ticked that the user has not seen.
        <ChangesForm key={item.changes[0]?.id} item={item} close={close} />
      ) : (
        <div className={fields.form}>
          {error ? (
            <ErrorNotice error={error} />
          ) : !data || isFetching ? (
            <Loading />
          ) : (
            <p>{text(data.awaitsMail ? 'devices.changes.unread' : 'devices.changes.none')}</p>
          )}
          <div className={dialog.actions}>
            <Button kind="primary" onClick={close}>
              {text('app.close')}
            </Button>
          </div>
        </div>
      )}
    </Modal>
  )
}

function ChangesForm({ item: { device, changes, more }, close }: { item: ChangesOfDevice; close(): void }) {
  const text = useText()
  const intl = useIntl()
  const review = useWrite(deviceChanges['devices.review'], { done: (_, { later }) => (later === 'ask' && more) || close() })
  /** The ticked changes are always the first ones, because later ones may build on them. */
  const [count, setCount] = useState(changes.length)
  function toggle(index: number): void {
    const isAlongside = ({ id }: { id: string }): boolean => id === changes[index]?.id
    setCount(index < count ? changes.findIndex(isAlongside) : changes.findLastIndex(isAlongside) + 1)
  }
  function decide(kept: number): void {
    const keepsAll = kept === changes.length
    void review.run({ device, upTo: changes[kept - 1]?.id, later: keepsAll ? 'ask' : 'discard' })
  }
  return (
    <div className={fields.form}>
      <p>{text('devices.changes.text')}</p>
      <fieldset className={css.choices} aria-label={text('devices.changes.list')}>
        <ol className={css.list}>
          {changes.map(({ id, time, kind, subject, group, count: number }, index) => (
            <li key={`${id} ${kind} ${subject} ${group}`}>
              <label>
                <input type="checkbox" checked={index < count} onChange={() => toggle(index)} />
                <span>{text(`devices.change.${kind}`, { subject, group, count: number })}</span>
                <time>{intl.formatDate(time, { month: 'short', day: 'numeric', hour: 'numeric', minute: 'numeric' })}</time>
              </label>
            </li>
          ))}
        </ol>
      </fieldset>
      {more && <p>{text('devices.changes.more')}</p>}
      <ErrorNotice error={review.error} />
      <div className={dialog.actions}>
        <Button kind="danger" disabled={review.isPending} onClick={() => decide(0)}>
          {text('devices.changes.discard')}
        </Button>
        <Button kind="primary" disabled={review.isPending || count === 0} onClick={() => decide(count)}>
          {count === changes.length ? text('devices.changes.keep') : text('devices.changes.keep-some', { count })}
        </Button>
      </div>
    </div>
  )
}
