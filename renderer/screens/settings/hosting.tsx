/** The operator's invite codes and accounts, or a hosted user's own account. */
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { DEFAULT_INVITE_DAYS, DEFAULT_QUOTA, type HostedAccount, hosting } from '../../../node-core/contract/api/hosting.ts'
import { useNow } from '../../app/clock.tsx'
import { type Text, useText } from '../../app/language/language.tsx'
import { useCapability, useSession } from '../../app/session/session-context.tsx'
import { Button } from '../../components/button.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { formatBytes } from '../../components/format/bytes.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Field, Select, TextArea } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'
import { Notice } from '../../components/notice.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import { Actions, Entries, Entry, EntryFact, HelpText, PageSection } from '../../components/parts.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { useJoinedCircles } from '../../queries/circles.ts'
import { useHomeServers, usePairings } from '../../queries/devices.ts'
import { useRole } from '../../queries/hosting.ts'
import { usePages, useRead } from '../../queries/social.ts'
import { useStatus } from '../../queries/status.ts'
import { useHasWebAddress } from '../../queries/web-address.ts'
import { Part } from './part.tsx'

const GIGABYTE = 1e9
const DAY = 86_400_000

export function HostingSection() {
  const text = useText()
  const { data, error } = useRole()
  const isHosting = useRead(hosting['hosting.info'], {}).data?.hosting === true
  const isOnWeb = useHasWebAddress()
  const hasServer = useHomeServers().some(({ here }) => !here)
  if (data?.role === 'user') return <OwnAccount />
  if (hasServer && !isHosting)
    return (
      <Part id="hosting" title={text('hosting.title')}>
        <p>
          <Link href="/settings/devices">{text('household.hosting')}</Link>
        </p>
      </Part>
    )
  return (
    <Part id="hosting" title={text('hosting.title')} applies={isHosting || isOnWeb} folded={!isHosting}>
      {data ? (
        <>
          <HelpText>{text('hosting.lead')}</HelpText>
          <Invites />
          <Accounts />
        </>
      ) : (
        <Pending error={error} />
      )}
    </Part>
  )
}

const QuotaField = ({ quota }: { quota: number | null }) => (
  <Field
    label={useText()('hosting.quota.field')}
    name="quota"
    type="number"
    min={0.001}
    max={1e6}
    step="any"
    defaultValue={quota ? quota / GIGABYTE : ''}
  />
)
const quotaOf = (gigabytes: string): number | null => (gigabytes === '' ? null : Math.round(Number(gigabytes) * GIGABYTE))

function Invites() {
  const text = useText()
  const intl = useIntl()
  const { data, error } = useRead(hosting['hosting.invites'], {})
  const [creating, setCreating] = useState(false)
  return (
    <PageSection title={text('hosting.invites')}>
      {!data && <Pending error={error} />}
      {data?.items.length === 0 && <p>{text('hosting.invites.empty')}</p>}
      {!!data?.items.length && (
        <Entries>
          {data.items.map(({ id, note, used, uses, expires }) => (
            <Entry
              key={id}
              name={note ?? text('hosting.code')}
              actions={
                <ActionButton label={text('tokens.revoke')} action={(call) => call(hosting['hosting.revoke-invite'], { id })} />
              }
            >
              <EntryFact>
                {text('hosting.invite.facts', { used, uses, day: intl.formatDate(expires, { dateStyle: 'medium' }) })}
              </EntryFact>
            </Entry>
          ))}
        </Entries>
      )}
      <Actions>
        <Button kind="primary" onClick={() => setCreating(true)}>
          {text('hosting.invite.new')}
        </Button>
      </Actions>
      {creating && <NewInvite close={() => setCreating(false)} />}
    </PageSection>
  )
}

const select = (field: HTMLInputElement | null): void => field?.select()

function NewInvite({ close }: { close: () => void }) {
  const text = useText()
  const now = useNow(60_000)
  const address = useStatus().data?.address
  const base = useSession() ? location.origin : (address ?? '')
  const [link, setLink] = useState<string>()
  const [circle, setCircle] = useState('')
  const owned = useJoinedCircles()?.filter(({ role }) => role === 'owner') ?? []
  return (
    <Modal title={text('hosting.invite.new')} close={close}>
      {link ? (
        <>
          <Field label={text('hosting.invite.link')} value={link} readOnly dir="ltr" data-exact ref={select} />
          <CopyButton content={link} wide />
          <Button onClick={close}>{text('app.done')}</Button>
        </>
      ) : (
        <Form
          submit={text('hosting.invite.create')}
          method={hosting['hosting.create-invite']}
          cancel={close}
          action={(call, field) =>
            call(hosting['hosting.create-invite'], {
              note: field('note') || null,
              quota: quotaOf(field('quota')),
              uses: Number(field('uses')),
              expires: now + Number(field('days')) * DAY,
              circle: circle || undefined,
            })
          }
          answered={(created) => setLink(created.link.startsWith('/') ? base + created.link : created.link)}
        >
          <Field label={text('hosting.invite.note')} name="note" />
          {owned.length > 0 && (
            <Select
              label={text('friends.invite.circle')}
              value={circle}
              onChange={({ target }) => setCircle(target.value)}
              options={[['', text('friends.invite.no-circle')], ...owned.map(({ id, name }) => [id, name] as const)]}
            />
          )}
          {circle && <HelpText>{text('hosting.invite.circle')}</HelpText>}
          <QuotaField quota={DEFAULT_QUOTA} />
          <Field label={text('hosting.invite.uses')} name="uses" type="number" min={1} max={100_000} required defaultValue={1} />
          <Field
            label={text('hosting.invite.days')}
            name="days"
            type="number"
            min={1}
            max={3650}
            required
            defaultValue={DEFAULT_INVITE_DAYS}
          />
        </Form>
      )}
    </Modal>
  )
}

function Accounts() {
  const text = useText()
  const { items, error, more } = usePages(hosting['hosting.accounts'], {})
  return (
    <PageSection title={text('hosting.accounts')}>
      {items ? (
        <Entries>
          {items.map((account) => (
            <AccountEntry key={account.did} account={account} />
          ))}
        </Entries>
      ) : (
        <Pending error={error} />
      )}
      {more && <Button onClick={more}>{text('social.more')}</Button>}
    </PageSection>
  )
}

const nameOf = ({ role, note, handle, did }: HostedAccount, text: Text): string =>
  role === 'operator'
    ? text('hosting.operator')
    : [handle && `@${handle}`, note].filter(Boolean).join(' · ') || `…${did.slice(-8)}`

function AccountEntry({ account }: { account: HostedAccount }) {
  const text = useText()
  const intl = useIntl()
  const [editing, setEditing] = useState(false)
  const { did, role, state, quota, created } = account
  const name = nameOf(account, text)
  const used = formatBytes(account.used, intl)
  const suspended = state === 'suspended'
  const actions = role === 'user' && state !== 'deleting' && (
    <>
      <Button onClick={() => setEditing(true)}>{text('hosting.quota')}</Button>
      <ActionButton
        label={text(suspended ? 'hosting.reinstate' : 'hosting.suspend')}
        warning={suspended ? undefined : text('hosting.suspend.warning', { name })}
        action={(call) => call(hosting['hosting.edit'], { did, suspended: !suspended })}
      />
      <ActionButton
        label={text('hosting.delete')}
        warning={text('hosting.delete.warning', { name })}
        action={(call) => call(hosting['hosting.delete'], { did })}
      />
    </>
  )
  return (
    <Entry name={name} state={state !== 'active' && text(`hosting.state.${state}`)} actions={actions}>
      <EntryFact>
        {quota === null ? used : text('hosting.used', { used, quota: formatBytes(quota, intl) })} ·{' '}
        {intl.formatDate(created, { dateStyle: 'medium' })} ·{' '}
        <code dir="ltr" title={did}>
          …{did.slice(-8)}
        </code>
      </EntryFact>
      {editing && (
        <FormDialog
          title={name}
          submit={text('social.save')}
          action={(call, field) => call(hosting['hosting.edit'], { did, quota: quotaOf(field('quota')) })}
          close={() => setEditing(false)}
        >
          <QuotaField quota={quota} />
        </FormDialog>
      )}
    </Entry>
  )
}

function OwnAccount() {
  const text = useText()
  const session = useSession()
  const mayManage = useCapability('admin')
  const certificate = usePairings(mayManage).data?.certificate
  const authority =
    certificate && new URL(certificate.page).host === location.host ? ` --authority ${certificate.fingerprint}` : ''
  return (
    <Part id="hosting" title={text('hosting.title')}>
      <p>{text('hosting.operator-reads')}</p>
      <PageSection title={text('hosting.move')}>
        <p>{text('hosting.move.text')}</p>
        <p>
          <code dir="ltr">vivim account move-here {location.origin + authority}</code>
        </p>
        <p>
          <Link href="/settings/backup">{text('hosting.move.backup')}</Link>
        </p>
      </PageSection>
      <PageSection title={text('hosting.delete')}>
        <Notice kind="warning">
          <p>{text('hosting.leave.warning')}</p>
        </Notice>
        <Form
          submit={text('hosting.leave')}
          reload={false}
          action={async (call, field) => {
            await call(hosting['hosting.leave'], { phrase: field('phrase') })
            await session?.forget()
          }}
        >
          <TextArea
            label={text('hosting.phrase')}
            name="phrase"
            dir="ltr"
            spellCheck={false}
            autoCapitalize="none"
            limit={500}
            required
          />
        </Form>
      </PageSection>
    </Part>
  )
}
