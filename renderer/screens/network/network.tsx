import { useState } from 'react'
import { useSearch } from 'wouter'
import type { NetworkFinding, NetworkStatus } from '../../../node-core/contract/api/network.ts'
import { network } from '../../../node-core/contract/api/network.ts'
import { delivery } from '../../../node-core/contract/api/social/delivery.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { errorOf } from '../../../node-core/contract/errors.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { peerAddress } from '../../../node-core/contract/multiaddr.ts'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { errorText } from '../../components/errors.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Checkbox, Field, TextArea } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { Notice } from '../../components/notice.tsx'
import { Page, PageSection } from '../../components/parts.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { PersonRow } from '../../components/social/people/person.tsx'
import css from '../../components/social/social.module.css'
import { useItems } from '../../queries/api.ts'
import { useOwnTrouble } from '../../queries/connection.ts'
import { useRole } from '../../queries/hosting.ts'
import { useRead } from '../../queries/social.ts'
import { checked } from './checked.ts'
import { hasOwnChoices, NetworkChoices } from './connect.tsx'
import { HelpOffers, HelpSwitch } from './help.tsx'
import { Mailboxes } from './mailboxes.tsx'
import { OtherComputers } from './other-computers.tsx'
import { Overview } from './overview/overview.tsx'
import { CheckRoutes } from './route-check.tsx'
import { TorOnly } from './web-address/advanced.tsx'
import { WebAddressSection } from './web-address/section.tsx'
import { useWebAddressDialog } from './web-address/use-dialog.tsx'

type Report = Output<(typeof delivery)['delivery.diagnose']>

const watched = { watch: true }

/** A circle's anonymous posts link here. */
const useShowsRelays = (): boolean => new URLSearchParams(useSearch()).get('show') === 'relays'
const hasOwnRelays = ({ relays, listed }: NetworkStatus): boolean => relays.length > 0 || listed
const usesTor = ({ torOnly, torOnlyAtNextStart }: NetworkStatus): boolean => torOnly || torOnlyAtNextStart

/** The node at a glance, then each part's details. Everything technical is behind “Details”. */
export default function NetworkScreen() {
  const text = useText()
  const { data: status, error } = useRead(network['network.status'], {}, watched)
  const isOperator = useRole().data?.role === 'operator'
  const showsRelays = useShowsRelays()
  const forLinks = useWebAddressDialog('links')
  const forProfile = useWebAddressDialog('profile')
  const dialog = forLinks.dialog || forProfile.dialog
  return (
    <Page title={text('social.nav.network')}>
      <Overview
        isOperator={isOperator}
        getAddress={forLinks.button(text('address.get'))}
        publishProfile={forProfile.button(text('overview.publish'))}
      />
      {dialog}
      <HelpOffers />
      {isOperator && status?.diagnosis.map((finding) => <Finding key={finding.code} finding={finding} />)}
      <Deliveries />
      {isOperator && <Mailboxes />}
      {isOperator && !dialog && <WebAddressSection />}
      {isOperator && (
        <PageSection title={text('overview.connection')}>
          <CheckRoutes />
          {status && status.mode !== 'off' && status.mode !== 'lan' && <HelpSwitch status={status} />}
        </PageSection>
      )}
      {!status && <Pending error={error} />}
      {status && (
        <Disclosure
          title={text('social.details')}
          isSet={isOperator && (showsRelays || hasOwnChoices(status) || hasOwnRelays(status) || usesTor(status))}
        >
          {isOperator &&
            status.diagnosis.map(({ code, text: finding, remedy }) => (
              <p key={code} className={css.soft} lang="en" dir="ltr">
                {finding} {remedy}
              </p>
            ))}
          <Peers />
          {isOperator && <Advanced status={status} />}
        </Disclosure>
      )}
    </Page>
  )
}

function Finding({ finding: { code, severity } }: { finding: NetworkFinding }) {
  const text = useText()
  const trouble = useOwnTrouble()
  // The state at the top of the page already says these.
  if (trouble && (code === 'relay-unreachable' || code === 'ipfs-unreachable' || code === 'no-mailbox')) return null
  if (code === 'off' || code === 'not-reachable' || code === 'lan-only' || code === 'no-peers') return null
  // Mail still arrives, so this is left to “Details”.
  if (code === 'ipfs-unreachable' && severity === 'info') return null
  return (
    <Notice kind={severity === 'info' ? 'note' : 'warning'}>
      <p>{text(`friends.finding.${code}`)}</p>
    </Notice>
  )
}

function Peers() {
  const text = useText()
  const { data: peers, error } = useItems(network['network.peers'], watched)
  return (
    <PageSection title={text('social.network.peers')}>
      {!peers && <Pending error={error} />}
      {peers?.length === 0 && <p className={css.soft}>{text('social.network.peers.none')}</p>}
      {peers?.map(({ id, path, contacts, transport, isRelay }) => (
        <div key={id} className={css.row}>
          {contacts.length > 0 ? (
            contacts.map((contact) => <Contact key={contact} id={contact} />)
          ) : (
            <span>{isRelay ? text('social.path.relay') : `…${id.slice(-8)}`}</span>
          )}
          <span className={css.badge}>{text(`social.path.${path}`)}</span>
          <span className={css.soft}>{transport}</span>
        </div>
      ))}
    </PageSection>
  )
}

function Contact({ id }: { id: string }) {
  const { data } = useRead(people['people.get'], { person: id })
  return data && <PersonRow person={data} />
}

function Deliveries() {
  const text = useText()
  const { data } = useRead(delivery['delivery.status'], {}, watched)
  const trouble = useOwnTrouble()
  const maySwitch = useCapability('admin')
  if (!data?.home.device || data.revoked) return null
  const { home, failed, items } = data
  // Only the home node knows which messages are still unsent.
  const pending = home.here ? data.pending + data.overdue : 0
  const isEmpty = pending + failed === 0
  function reasonOf({ state, nextAttempt, error: code }: (typeof items)[number]): string {
    if (state === 'pending' && nextAttempt === null) return text('places.state.overdue.text')
    if (trouble && (!code || code === 'peer-unreachable')) return text('trouble.held-up')
    if (state === 'pending' && code === 'peer-unreachable') return text('places.state.later')
    // The usual text of this error is about the browser's session.
    if (code === 'forbidden') return text('chat.tick.failed')
    return code ? errorText(errorOf({ code, text: '' }), text) : text('places.state.waiting')
  }
  return (
    <PageSection title={text('social.network.deliveries')}>
      {isEmpty && home.here && <p>{text('friends.delivered')}</p>}
      {!isEmpty && <p>{text('social.network.queue', { pending, failed })}</p>}
      {!home.here && <p>{text('social.network.elsewhere', { name: home.name ?? '' })}</p>}
      {[...Map.groupBy(items, ({ to }) => to)].slice(0, 10).map(([to, [first]]) => (
        <div key={to} className={css.row}>
          <Contact id={to} />
          <span className={css.soft}>{first && reasonOf(first)}</span>
        </div>
      ))}
      {pending > 0 && (
        <div>
          <ActionButton label={text('app.again')} action={(call) => call(delivery['delivery.retry'], {})} />
        </div>
      )}
      {!home.here && maySwitch && (
        <div>
          <ActionButton label={text('social.network.home')} action={(call) => call(delivery['delivery.set-home'], {})} />
        </div>
      )}
      <OtherComputers />
    </PageSection>
  )
}

/** The verdict and what failed, then the other checks. The node describes each check in English. */
function ServerReport({ ok, checks }: Report) {
  const text = useText()
  const lines = (hasFailed: boolean) =>
    checks
      .filter(({ status }) => (status === 'failed') === hasFailed)
      .map(({ name, detail, remedy }) => (
        <p key={name} className={hasFailed ? undefined : css.soft} lang="en" dir="ltr">
          {detail} {remedy}
        </p>
      ))
  return (
    <>
      <Notice kind={ok ? 'note' : 'warning'}>
        <p>{text(ok ? 'social.network.doctor.ok' : 'social.network.doctor.failed')}</p>
        {lines(true)}
      </Notice>
      {lines(false)}
    </>
  )
}

function Advanced({ status }: { status: NetworkStatus }) {
  const text = useText()
  const [report, setReport] = useState<Report>()
  const showsRelays = useShowsRelays()
  return (
    <div>
      <NetworkChoices />
      <Disclosure title={text('social.network.relays')} isSet={showsRelays || hasOwnRelays(status)}>
        <Form
          keep
          kind="plain"
          submit={text('social.save')}
          action={(call, field, data) =>
            call(network['network.configure'], {
              relays: (field('relays').match(/\S+/g) ?? []).map((address) => checked(peerAddress, address)),
              listed: data.has('listed'),
            })
          }
        >
          <TextArea
            label={text('social.network.relays.lines')}
            more={text('moderation.relay.more')}
            autoFocus={showsRelays}
            name="relays"
            defaultValue={status.relays.map(({ address }) => address).join('\n')}
          />
          <Checkbox label={text('social.network.listed')} name="listed" defaultChecked={status.listed} />
        </Form>
      </Disclosure>
      <Disclosure title={text('tunnel.provider.tor')} isSet={usesTor(status)}>
        <TorOnly status={status} />
      </Disclosure>
      <Disclosure title={text('social.network.doctor')}>
        <Form
          keep
          kind="plain"
          submit={text('social.check')}
          action={(call, field) => call(delivery['delivery.diagnose'], { host: field('host') })}
          reload={false}
          done={setReport}
        >
          <Field label={text('social.domain')} name="host" required />
        </Form>
        {report && <ServerReport {...report} />}
      </Disclosure>
      <Disclosure title={text('friends.id')}>
        {[status.peerId, ...status.addresses].map((line) => (
          <code key={line} className={css.soft} dir="ltr">
            {line}
          </code>
        ))}
      </Disclosure>
    </div>
  )
}
