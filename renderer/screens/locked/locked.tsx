/** Desktop screens for when the app is locked or its keys are unavailable. */

import { isDamaged, isKeyFileCorrupt, type KeysState } from '../../../node-core/contract/desktop/shell-keys.ts'
import { errorOf } from '../../../node-core/contract/errors.ts'
import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { errorText } from '../../components/errors.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Gate } from '../gate/gate.tsx'
import { UpdatesPart } from '../settings/desktop/updates.tsx'
import { ChooseKeyStorage } from './choose-key-storage.tsx'
import { KeychainHelp } from './keychain-help.tsx'
import css from './locked.module.css'
import { PassphraseForm } from './passphrase-form.tsx'
import { Recover } from './recover.tsx'
import { Restore } from './restore.tsx'
import { RestoreForm } from './restore-form.tsx'

/** Every state in which the library is not shown. */
type Closed = Exclude<KeysState, { is: 'open' | 'opening' }>

export default function Locked({ state, host }: { state: Closed; host: Host }) {
  const text = useText()
  switch (state.is) {
    case 'locked':
      return <WindowsLocked state={state} host={host} />
    case 'closed':
      return (
        <Gate>
          <h1>{text('locked.everything')}</h1>
          <p>{text('locked.everything.text')}</p>
          <ActionButton label={text('locked.everything.start')} kind="primary" action={() => host.call('locks.unlock', {})} />
        </Gate>
      )
    case 'passphrase':
      return (
        <Gate>
          <h1>{text('locked.passphrase')}</h1>
          <p>{text('locked.passphrase.text')}</p>
          <PassphraseForm
            label={text('locked.passphrase.open')}
            wrong={state.wrong}
            give={(_, passphrase) => host.call('keys.passphrase', { passphrase })}
          />
          <Recover host={host} title="locked.passphrase.forgotten" passphrase />
        </Gate>
      )
    case 'choose':
      return <ChooseKeyStorage trouble={state.trouble} host={host} />
    case 'keychain':
      return (
        <Gate>
          <h1>{text('locked.keychain')}</h1>
          <p>{text('locked.keychain.text')}</p>
          <KeychainHelp trouble={state.trouble} />
          <RetryButton host={host} />
          <Recover host={host} title="locked.keychain.gone" passphrase />
        </Gate>
      )
    case 'missing':
      return (
        <Gate>
          <h1>{text('locked.missing')}</h1>
          <p>{text('locked.missing.text')}</p>
          <RetryButton host={host} />
          <Recover host={host} title="locked.recover" />
        </Gate>
      )
    case 'refused':
      return (
        <Gate>
          <h1>{text('locked.refused')}</h1>
          <p>{text(state.code === 'phrase-mismatch' ? 'locked.refused.other' : 'locked.refused.invalid')}</p>
          <Recover host={host} title="locked.recover" open />
          <RetryButton host={host} />
        </Gate>
      )
    case 'failed':
      return (
        <Gate>
          <h1>{text('app.failed')}</h1>
          <p>{errorText(errorOf(state), text)}</p>
          <p className={css.soft} lang="en" dir="auto">
            {state.text}
          </p>
          {state.code === 'store-too-new' && <UpdatesPart />}
          <RetryButton host={host} />
          {isDamaged(state) && <RestoreOption host={host} />}
          {isKeyFileCorrupt(state) && <Recover host={host} title="locked.recover" passphrase />}
        </Gate>
      )
    case 'restoring':
    case 'restored':
    case 'not-restored':
      return <Restore state={state} host={host} />
  }
}

function RestoreOption({ host }: { host: Host }) {
  const text = useText()
  return (
    <div className={css.content}>
      <Disclosure title={text('restore.title')}>
        <RestoreForm host={host} lead={text('restore.damaged')} />
      </Disclosure>
    </div>
  )
}

const RetryButton = ({ host }: { host: Host }) => {
  const text = useText()
  return <ActionButton label={text('app.again')} kind="primary" action={() => host.call('keys.again', undefined)} />
}

function WindowsLocked({ state, host }: { state: Extract<KeysState, { is: 'locked' }>; host: Host }) {
  const text = useText()
  const { by, how } = state
  return (
    <Gate>
      <h1>{text('locked.windows')}</h1>
      <p>{text(`locked.windows.${by}`)}</p>
      {how === 'passphrase' ? (
        <PassphraseForm
          label={text('locked.unlock')}
          wrong={false}
          give={(_, passphrase) => host.call('locks.unlock', { passphrase })}
        />
      ) : (
        <>
          <ActionButton label={text('locked.unlock')} kind="primary" action={() => host.call('locks.unlock', {})} />
          <div className={css.soft}>{text(`locked.how.${how}`)}</div>
        </>
      )}
    </Gate>
  )
}
