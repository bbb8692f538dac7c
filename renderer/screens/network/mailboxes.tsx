/** The mailboxes' section of Settings: their state, what to do about a problem, and the choice of relays. */
import { type MailRelay, type MailStatus, mail } from '../../../node-core/contract/api/mail.ts'
import { network } from '../../../node-core/contract/api/network.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { mailRelay } from '../../../node-core/contract/mail.ts'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { TextArea } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { Notice } from '../../components/notice.tsx'
import { PageSection } from '../../components/parts.tsx'
import css from '../../components/social/social.module.css'
import { useRead } from '../../queries/social.ts'
import { checked } from './checked.ts'
import { MailQuestion, OperatorLink, useMailStatus } from './mail-consent.tsx'
import { withCause } from './mail-problem.ts'

const megabytes = (bytes: number): number => Math.ceil(bytes / 2 ** 20)

export function Mailboxes() {
  const text = useText()
  const status = useMailStatus()
  const peer = useRead(network['network.status'], {}).data
  // Until the user has chosen a mode, “Connect over the internet” makes the offer.
  if (!status || !peer || !(peer.chosen || status.chosen)) return null
  if (!status.chosen && peer.mode === 'internet') return <MailQuestion />
  const { state, today } = status
  return (
    <PageSection title={text('mail.title')}>
      <p role="status">{text(`mail.state.${state}`)}</p>
      {status.relays.map((relay) => (
        <Relay key={relay.address ?? relay.host} relay={relay} />
      ))}
      {today.limitReached && (
        <Notice kind="warning">
          <p>{text('mail.problem.daily-limit')}</p>
        </Notice>
      )}
      {status.bounces.map(({ address, person }) => (
        <Bounce key={address} id={person} host={address.replace(/.*@/, '')} />
      ))}
      {status.skipped && <p>{text('mail.skipped', { count: status.skipped.count })}</p>}
      <Choices status={status} />
    </PageSection>
  )
}

function Relay({ relay }: { relay: MailRelay }) {
  const text = useText()
  const { state, problem, retired, cause } = relay
  const result = text(
    retired
      ? 'mail.relay.retired'
      : problem
        ? `mail.problem.${problem}`
        : state === 'connected'
          ? 'mail.relay.connected'
          : 'mail.state.connecting',
  )
  return (
    <div className={css.row}>
      <OperatorLink {...relay} />
      <span className={problem && !retired ? undefined : css.soft}>
        {problem && !retired ? withCause(result, true, cause, text) : result}
      </span>
    </div>
  )
}

function Bounce({ id, host }: { id: string; host: string }) {
  const text = useText()
  const { data } = useRead(people['people.get'], { person: id })
  return data && <p className={css.soft}>{text('mail.bounce', { name: data.name, host })}</p>
}

function Choices({ status: { enabled, named, candidates, today } }: { status: MailStatus }) {
  const text = useText()
  const hostsIn = (lines: string): string[] =>
    (lines.toLowerCase().match(/[^\s,]+/g) ?? []).map((host) => checked(mailRelay, host))
  return (
    <Disclosure title={text('mail.choices')} isSet={named}>
      {enabled && (
        <p className={css.soft}>{text('mail.today', { used: megabytes(today.bytes), limit: megabytes(today.limit) })}</p>
      )}
      <Form
        keep
        submit={text('social.save')}
        action={(call, field) => call(mail['mail.configure'], { relays: hostsIn(field('relays')) })}
      >
        <TextArea
          label={text('mail.choices.relays')}
          name="relays"
          dir="ltr"
          defaultValue={named ? candidates.map(({ host }) => host).join('\n') : ''}
        />
      </Form>
      {enabled && (
        <div>
          <ActionButton
            label={text('mail.turn-off')}
            warning={text('mail.turn-off.warning')}
            action={(call) => call(mail['mail.configure'], { enabled: false })}
          />
        </div>
      )}
    </Disclosure>
  )
}
