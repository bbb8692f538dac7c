import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { CopyButton } from '../../../components/copy-button.tsx'
import { Disclosure } from '../../../components/forms/disclosure.tsx'
import { Loading } from '../../../components/loading.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Fact, Facts } from '../../../components/parts.tsx'
import { useAccount } from '../../../queries/account.ts'
import { useStatus } from '../../../queries/status.ts'
import { Part } from '../part.tsx'
import { ChangePassphrase } from './change-passphrase.tsx'
import { KeyStorage } from './key-storage.tsx'
import css from './keys.module.css'
import { Locks } from './locks.tsx'

/** Where the keys are stored, the app lock, and the account's ID. */
export function KeysSection() {
  const text = useText()
  const intl = useIntl()
  const { data: account, error, refetch } = useAccount()
  const { data: status } = useStatus()
  const host = useHost()
  if (!account || !status) return error ? <ErrorNotice error={error} again={() => void refetch()} /> : <Loading />
  return (
    <Part id="keys" title={text('settings.keys')} scrolls={account.phraseConfirmed}>
      {account.phraseConfirmed && <p>{text('settings.keys.words.confirmed')}</p>}
      <Link href="/help#help-encryption">{text('help.encryption')}</Link>
      {host.offers('keys.about') ? <KeyStorage /> : status.keychain === 'passphrase file' && <ChangePassphrase />}
      {host.offers('locks.settings') && <Locks />}
      <Disclosure title={text('settings.keys.account')}>
        <Facts>
          {account.name !== null && (
            <Fact name={text('settings.keys.account.name')}>
              <bdi>{account.name}</bdi>
            </Fact>
          )}
          <Fact name={text('settings.keys.account.id')}>
            <span className={css.id}>
              <code dir="ltr">{account.did}</code>
              <CopyButton content={account.did} what={text('settings.keys.account.copy')} />
            </span>
          </Fact>
          <Fact name={text('settings.keys.account.created')}>{intl.formatDate(account.created, { dateStyle: 'long' })}</Fact>
        </Facts>
      </Disclosure>
    </Part>
  )
}
