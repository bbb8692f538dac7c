import { useEffect, useId, useRef, useState } from 'react'
import { readCode } from '../../../node-core/contract/pairing.ts'
import { useText } from '../../app/language/language.tsx'
import { useOfflineState } from '../../app/offline-context.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { browserName, isPhone } from '../../app/session/location.ts'
import type { Fetch } from '../../client.ts'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { Field } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { needsHomeScreen } from '../../device/install-prompt.ts'
import { makeDeviceKeys, type PairedDevice } from '../../device/key.ts'
import { offeredInstance, type PendingPairing } from '../../device/pairing.ts'
import type { MessageId } from '../../messages/shape.ts'
import { useWrite } from '../../queries/write.ts'
import { KeepChoice } from './keep-choice.tsx'
import css from './pair.module.css'

/** A public host name usually means a tunnel or proxy. */
const mayBeProxied = location.protocol === 'https:' && !/^[\d.]+$|^\[|^[^.]+$|\.local$/.test(location.hostname)

/** Asks for a device name, and a code if there is no link secret. A previously paired device keeps its identity. */
export function PairingForm(props: {
  fetch: Fetch
  secret: string | undefined
  kept: PairedDevice | undefined
  ask: (pairing: PendingPairing) => void
  leave: () => void
  forget: () => void
}) {
  const text = useText()
  const { kept } = props
  const [name, setName] = useState(() => browserName(navigator.userAgent))
  const [preferences, prefer] = usePreference()
  const [code, setCode] = useState('')
  const [encrypted, setEncrypted] = useState(kept?.encrypted ?? mayBeProxied)
  const [fault, setFault] = useState<MessageId>()
  const faultId = useId()
  const field = useRef<HTMLInputElement>(null)
  // Focus the code field initially and after an invalid code.
  useEffect(() => {
    if (fault === undefined || fault === 'devices.pair.code.wrong') field.current?.focus()
  }, [fault])
  const begin = useWrite(async () => {
    const secret = props.secret ?? readCode(code)
    if (secret === undefined) return setFault('devices.pair.code.wrong')
    if (name.trim() === '') return setFault('devices.pair.name.missing')
    const keys = kept && !kept.forked ? kept : await makeDeviceKeys(crypto)
    const encryptTo = encrypted ? await offeredInstance(props.fetch) : undefined
    if (!keys) return setFault('devices.pair.old')
    if (encrypted && !encryptTo) return setFault('connection.encrypt.unsupported')
    setFault(undefined)
    if (!kept) prefer({ offersSetup: isPhone(navigator.userAgent) || navigator.maxTouchPoints > 1, saidReady: false })
    props.ask({
      keys,
      name: (kept?.name ?? name).trim().slice(0, 200),
      kind: isPhone(navigator.userAgent) ? 'phone' : 'browser',
      secret,
      ...(encryptTo && { encryptTo }),
    })
  })
  return (
    <div className={css.form}>
      <PlainForm onSubmit={() => begin.run()} noValidate>
        {needsHomeScreen() && !kept && (
          <Notice>
            <p>{text('devices.pair.home-screen')}</p>
          </Notice>
        )}
        {!kept && (
          <Field label={text('devices.pair.name')} limit={200} value={name} onChange={({ target }) => setName(target.value)} />
        )}
        {props.secret === undefined && (
          <Field
            ref={field}
            label={text('devices.pair.code')}
            className={`${fields.field} ${css.code}`}
            value={code}
            autoCapitalize="characters"
            spellCheck={false}
            dir="ltr"
            placeholder="ABCD-EFGH"
            aria-invalid={fault === 'devices.pair.code.wrong'}
            aria-describedby={fault ? faultId : undefined}
            onChange={({ target }) => setCode(target.value)}
          />
        )}
        {!kept && <KeepChoice value={preferences} change={prefer} />}
        <Switch
          label={text('connection.encrypt')}
          more={text('connection.encrypt.more')}
          checked={encrypted}
          change={setEncrypted}
        />
        {fault && (
          <div id={faultId}>
            <Notice kind="danger">
              <p>{text(fault)}</p>
            </Notice>
          </div>
        )}
        <ErrorNotice error={begin.error} />
        <div className={css.actions}>
          <Button type="submit" kind="primary" aria-busy={begin.isPending}>
            {text('devices.pair.ask')}
          </Button>
          <Button onClick={props.leave}>{text('app.cancel')}</Button>
        </div>
        {kept && <ResetDevice forget={props.forget} />}
      </PlainForm>
    </div>
  )
}

/** Discards the device identity. Confirms first, because unsynced changes are lost too. */
function ResetDevice({ forget }: { forget: () => void }) {
  const text = useText()
  const { figures } = useOfflineState()
  const lost = (figures?.waiting ?? 0) + (figures?.refused.length ?? 0)
  const [asking, setAsking] = useState(false)
  return (
    <>
      <Button kind="quiet" onClick={() => setAsking(true)}>
        {text('devices.pair.again.new')}
      </Button>
      {asking && (
        <Confirm
          title={text('devices.pair.afresh.title')}
          action={text('devices.pair.afresh.action')}
          danger
          confirm={forget}
          close={() => setAsking(false)}
        >
          <p>{text('devices.pair.afresh.text')}</p>
          {lost > 0 && <p>{text('devices.pair.afresh.lost', { count: lost })}</p>}
        </Confirm>
      )}
    </>
  )
}
