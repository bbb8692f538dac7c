import { useText } from '../../app/language/language.tsx'
import { useAccount } from '../../queries/account.ts'
import { PhraseSteps } from '../settings/keys/phrase-steps.tsx'
import css from './welcome.module.css'

/** Asks the user to write down and confirm the recovery phrase. */
export function PhraseSection() {
  const text = useText()
  const { data: account } = useAccount()
  return (
    <section className={css.section}>
      <h2>{text('welcome.phrase')}</h2>
      <p aria-live="polite">{text(account?.phraseConfirmed ? 'welcome.phrase.confirmed' : 'welcome.phrase.text')}</p>
      {account && !account.phraseConfirmed && <PhraseSteps />}
    </section>
  )
}
