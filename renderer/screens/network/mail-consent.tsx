/** Says what a mail relay sees, before any is contacted. */
import { type MailStatus, mail } from '../../../node-core/contract/api/mail.ts'
import { network } from '../../../node-core/contract/api/network.ts'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import css from '../../components/social/social.module.css'
import { useRole } from '../../queries/hosting.ts'
import { useRead } from '../../queries/social.ts'

export const useMailStatus = () => useRead(mail['mail.status'], {}, { watch: true }).data

export const OperatorLink = ({ host, page }: MailStatus['candidates'][number]) => (
  <a href={page} target="_blank" rel="noopener noreferrer" dir="ltr">
    {host}
  </a>
)

/** `mayRefuse` adds a button for a page that has no other way to say no. */
export function MailConsent({ candidates, mayRefuse }: Pick<MailStatus, 'candidates'> & { mayRefuse?: boolean }) {
  const text = useText()
  return (
    <>
      <p className={css.soft}>{text('mail.consent')}</p>
      <Disclosure title={text('mail.operators')}>
        <p className={css.soft}>{text('mail.operators.about')}</p>
        <ul>
          {candidates.map((relay) => (
            <li key={relay.host} className={css.check}>
              <OperatorLink {...relay} />
            </li>
          ))}
        </ul>
        {mayRefuse && (
          <div>
            <ActionButton label={text('mail.refuse')} action={(call) => call(mail['mail.configure'], { enabled: false })} />
          </div>
        )}
      </Disclosure>
    </>
  )
}

/** Asks someone who connected before there were mailboxes. Either answer ends the question. */
export function MailQuestion() {
  const text = useText()
  const isOperator = useRole().data?.role === 'operator'
  const { data: status } = useRead(mail['mail.status'], {}, { enabled: isOperator })
  const { data: peer } = useRead(network['network.status'], {}, { enabled: status?.chosen === false })
  if (!status || status.chosen || peer?.mode !== 'internet') return null
  return (
    <section className={css.card} aria-label={text('mail.title')}>
      <p>{text('mail.question')}</p>
      <MailConsent candidates={status.candidates} />
      <div className={css.row}>
        <ActionButton
          kind="primary"
          label={text('mail.turn-on')}
          action={(call) => call(mail['mail.configure'], { enabled: true })}
        />
        <ActionButton label={text('friends.offer.decline')} action={(call) => call(mail['mail.configure'], { enabled: false })} />
      </div>
    </section>
  )
}
