import { useState } from 'react'
import type { ShellInput } from '../../../node-core/contract/desktop/shell.ts'
import type { KeychainProblem } from '../../../node-core/contract/desktop/shell-keys.ts'
import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { HelpText, PageSection } from '../../components/parts.tsx'
import { useWrite } from '../../queries/write.ts'
import { Gate } from '../gate/gate.tsx'
import { KeychainHelp } from './keychain-help.tsx'
import css from './locked.module.css'
import { isUsable, NewPassphrase, noSecret } from './passphrase-form.tsx'

/** First run without a keychain: asks how to protect the keys before generating them. */
export function ChooseKeyStorage({ trouble, host }: { trouble: KeychainProblem; host: Host }) {
  const text = useText()
  const [secret, setSecret] = useState(noSecret)
  const choose = useWrite((_, how: ShellInput<'keys.choose'> | 'again') =>
    how === 'again' ? host.call('keys.again', undefined) : host.call('keys.choose', how),
  )
  const { isPending: pending, error } = choose
  function begin(): void {
    void choose.run({ passphrase: secret.next })
    setSecret(noSecret)
  }
  return (
    <Gate>
      <h1>{text('locked.choose')}</h1>
      <p>{text('locked.choose.text')}</p>
      <KeychainHelp trouble={trouble} />
      <ErrorNotice error={error} />
      <div className={css.ways}>
        <PageSection title={text('locked.choose.passphrase')}>
          <HelpText>{text('locked.choose.passphrase.text')}</HelpText>
          <div className={css.form}>
            <PlainForm busy={pending} onSubmit={begin}>
              <NewPassphrase value={secret} change={setSecret} />
              <div>
                <Button type="submit" kind="primary" disabled={pending || !isUsable(secret)}>
                  {text('locked.choose.passphrase.use')}
                </Button>
              </div>
            </PlainForm>
          </div>
        </PageSection>
        <PageSection title={text('locked.choose.keychain')}>
          <HelpText>{text('locked.choose.keychain.text')}</HelpText>
          <div>
            <Button disabled={pending} onClick={() => choose.run('again')}>
              {text('app.again')}
            </Button>
          </div>
        </PageSection>
        <PageSection title={text('locked.choose.generate')}>
          <HelpText>{text('locked.choose.generate.text')}</HelpText>
          <div>
            <Button disabled={pending} onClick={() => choose.run({ generate: true })}>
              {text('locked.choose.generate.use')}
            </Button>
          </div>
        </PageSection>
      </div>
    </Gate>
  )
}
