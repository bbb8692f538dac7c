import { useState } from 'react'
import type { KeychainProblem } from '../../../node-core/contract/desktop/shell-keys.ts'
import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { HelpText, PageSection } from '../../components/parts.tsx'
import { Gate } from '../gate/gate.tsx'
import { KeychainHelp } from './keychain-help.tsx'
import css from './locked.module.css'
import { isUsable, NewPassphrase, noSecret } from './passphrase-form.tsx'
import { ActionError, useAsyncAction } from './use-async-action.tsx'

/** First run without a keychain: asks how to protect the keys before generating them. */
export function ChooseKeyStorage({ trouble, host }: { trouble: KeychainProblem; host: Host }) {
  const text = useText()
  const [secret, setSecret] = useState(noSecret)
  const [run, pending, error] = useAsyncAction()
  const begin = handleSubmit(() => {
    run(() => host.call('keys.choose', { passphrase: secret.next }))
    setSecret(noSecret)
  })
  return (
    <Gate>
      <h1>{text('locked.choose')}</h1>
      <p>{text('locked.choose.text')}</p>
      <KeychainHelp trouble={trouble} />
      <ActionError error={error} />
      <div className={css.ways}>
        <PageSection title={text('locked.choose.passphrase')}>
          <HelpText>{text('locked.choose.passphrase.text')}</HelpText>
          <form className={`${fields.form} ${css.form}`} onSubmit={begin}>
            <NewPassphrase value={secret} change={setSecret} />
            <div>
              <Button type="submit" kind="primary" disabled={pending || !isUsable(secret)}>
                {text('locked.choose.passphrase.use')}
              </Button>
            </div>
          </form>
        </PageSection>
        <PageSection title={text('locked.choose.keychain')}>
          <HelpText>{text('locked.choose.keychain.text')}</HelpText>
          <div>
            <Button disabled={pending} onClick={() => run(() => host.call('keys.again', undefined))}>
              {text('app.again')}
            </Button>
          </div>
        </PageSection>
        <PageSection title={text('locked.choose.generate')}>
          <HelpText>{text('locked.choose.generate.text')}</HelpText>
          <div>
            <Button disabled={pending} onClick={() => run(() => host.call('keys.choose', { generate: true }))}>
              {text('locked.choose.generate.use')}
            </Button>
          </div>
        </PageSection>
      </div>
    </Gate>
  )
}
