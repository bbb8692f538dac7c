import { Link } from 'wouter'
import { useText } from '../../app/language.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { useAccount } from '../../queries/account.ts'
import { PhraseSteps } from '../settings/phrase-steps.tsx'
import { CliStep } from './cli-step.tsx'
import css from './welcome.module.css'

/** Onboarding step: account identity and recovery phrase. */
export function IdentityStep() {
  const text = useText()
  const { data: account, error, refetch } = useAccount()
  return (
    <div className={css.content}>
      <p className={css.lead}>{text('welcome.identity.text')}</p>
      {error && <ErrorNotice error={error} again={() => void refetch()} />}
      {account && (
        <dl className={css.identity}>
          {account.name && (
            <div>
              <dt>{text('welcome.identity.name')}</dt>
              <dd dir="auto">{account.name}</dd>
            </div>
          )}
          <div>
            <dt>{text('welcome.identity.did')}</dt>
            <dd>
              <code dir="ltr" title={account.did}>
                {shortened(account.did)}
              </code>
              <CopyButton content={account.did} what={text('welcome.identity.copy')} />
            </dd>
          </div>
        </dl>
      )}
      <p>
        <Link href="/restore">{text('restore.link')}</Link>
      </p>
      <section className={css.section}>
        <h2>{text('welcome.phrase')}</h2>
        <p>{text(account?.phraseConfirmed ? 'welcome.phrase.confirmed' : 'welcome.phrase.text')}</p>
        {account && !account.phraseConfirmed && (
          <PhraseSteps
            typed={
              <>
                <CliStep words="welcome.phrase.where" command="account phrase" />
                <CliStep words="welcome.phrase.confirm" command="account confirm" />
              </>
            }
          />
        )}
      </section>
    </div>
  )
}

/** Truncates the middle of a DID. */
const shortened = (did: string): string => (did.length > 28 ? `${did.slice(0, 16)} … ${did.slice(-6)}` : did)
