import { type ReactNode, useState } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { VivimError } from '../../../../node-core/contract/errors.ts'
import { parseServerAddress } from '../../../../node-core/contract/home-server.ts'
import { useText } from '../../../app/language/language.tsx'
import { useOffline, useOfflineState } from '../../../app/offline-context.tsx'
import { usePreference } from '../../../app/preferences-context.tsx'
import { EvictionWarning } from '../../../app/shell/unsynced-warning.tsx'
import { useIsUpdateOverdue } from '../../../app/shell/use-addresses.ts'
import { CopyButton } from '../../../components/copy-button.tsx'
import { errorText } from '../../../components/errors.ts'
import { formatBytes } from '../../../components/format/bytes.ts'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Notice } from '../../../components/notice.tsx'
import { Actions, Fact, Facts, HelpText, PageSection } from '../../../components/parts.tsx'
import { parseShareDraft } from '../../../components/social/sharing/share-draft.ts'
import { DraftName } from '../../../components/social/sharing/unsent-drafts.tsx'
import type { CacheStats, Offline, RejectedChange } from '../../../offline/offline.ts'
import type { ActionSummary } from '../../../offline/social/actions.ts'
import { useHomeServer } from '../../../queries/home-server.ts'
import { KeepChoice } from '../../pair/keep-choice.tsx'
import { MovePhone } from '../devices/move-phone.tsx'
import { Part } from '../part.tsx'
import css from './offline.module.css'

/** Offline cache settings, with pending and rejected changes. */
export function OfflineSection() {
  const text = useText()
  const held = useOffline()
  const [{ holds, keepsAll }, change] = usePreference()
  const { state, figures } = useOfflineState()
  const [turned, setTurned] = useState(false)
  const page = (children: ReactNode) => (
    <Part id="offline" applies={Boolean(held) && (state === 'on' || !holds)} title={text('settings.offline')}>
      {children}
    </Part>
  )
  if (!held) return page(<p>{text('settings.offline.window')}</p>)
  // Keep the controls visible if the user turned caching off.
  if (state !== 'on' && holds && !turned)
    return page(
      <p>
        {text('settings.offline.browser')} <Link href="/settings/devices">{text('devices.add')}</Link>
      </p>,
    )
  const choose = (chosen: { holds: boolean; keepsAll: boolean }) => {
    setTurned(true)
    change(chosen)
    void (chosen.holds ? held.offline.open().then(async () => (await held.offline.layer())?.retry()) : held.offline.remove(false))
  }
  const waits = (figures?.waiting ?? 0) + (figures?.refused.length ?? 0) > 0
  return page(
    <>
      {figures?.evicted && (
        <Notice kind="warning">
          <p>{text('settings.offline.evicted')}</p>
        </Notice>
      )}
      {figures && <Warnings figures={figures} />}
      <KeepChoice value={{ holds, keepsAll }} change={choose} mustKeep={waits} />
      {figures && <CacheDetails figures={figures} offline={held.offline} />}
      <HelpText>{text('settings.offline.sealed')}</HelpText>
      <HelpText>{text('settings.offline.not')}</HelpText>
    </>,
  )
}

/** What the line above every page leaves out. */
function Warnings({ figures: { away, waiting, social, persisted } }: { figures: CacheStats }) {
  const text = useText()
  const server = useHomeServer(away)
  const isOverdue = useIsUpdateOverdue()
  return (
    <>
      {away && (
        <Notice>
          <p>{text('phone.away')}</p>
          {/* A browser does not tell a page whether the certificate or the network failed. */}
          {server === 'here' && parseServerAddress(location.host) && (
            <p>
              {text('server.restored.phone')} <a href={`http://${location.host}/`}>{text('server.restored.certificate')}</a>
            </p>
          )}
          {server && server !== 'here' && <MovePhone address={server} />}
        </Notice>
      )}
      {isOverdue && (
        <Notice kind="warning">
          <p>{text('phone.update.more', { address: location.host })}</p>
        </Notice>
      )}
      <EvictionWarning figures={{ waiting: waiting - social.unsent.length, persisted }} />
    </>
  )
}

function CacheDetails({ figures, offline }: { figures: CacheStats; offline: Offline }) {
  const text = useText()
  const intl = useIntl()
  const { waiting, refused, persisted, social } = figures
  const room = { size: formatBytes(figures.size, intl), budget: formatBytes(figures.budget, intl) }
  return (
    <>
      <Facts>
        <Fact name={text('settings.offline.waiting')}>{text('settings.offline.waiting.count', { count: waiting })}</Fact>
        <Fact name={text('settings.offline.held')}>{text('settings.offline.held.count', { count: figures.conversations })}</Fact>
        <Fact name={text('settings.offline.room')} more={text('settings.offline.room.more')}>
          {text('settings.offline.room.value', room)}
        </Fact>
        <Fact name={text('phone.kept')} more={text('phone.kept.more')}>
          {text('phone.kept.value', {
            count: social.posts,
            size: formatBytes(social.size, intl),
            budget: formatBytes(social.budget, intl),
          })}
        </Fact>
        <Fact name={text('settings.offline.persisted')}>{text(`settings.offline.persisted.${persisted ? 'yes' : 'no'}`)}</Fact>
      </Facts>
      {!persisted && (
        <Actions>
          <ActionButton
            label={text('settings.offline.persisted.ask')}
            action={async () => (await offline.layer())?.persist()}
            reload={false}
          />
        </Actions>
      )}
      {social.unsent.length > 0 && (
        <PageSection title={text('phone.unsent')}>
          <ul className={css.list}>
            {social.unsent.map((action) => (
              <UnsentItem key={action.id} action={action} offline={offline} />
            ))}
          </ul>
        </PageSection>
      )}
      {refused.length > 0 && (
        <PageSection title={text('settings.offline.refused')}>
          <ul className={css.list}>
            {refused.map((one) => (
              <RejectedChangeItem key={one.id} refused={one} offline={offline} />
            ))}
          </ul>
        </PageSection>
      )}
    </>
  )
}

function UnsentItem({
  action: { id, kind, text: written, refused, draft },
  offline,
}: {
  action: ActionSummary
  offline: Offline
}) {
  const text = useText()
  return (
    <li>
      <b>{text(`phone.unsent.${kind}`)}</b>
      <p dir="auto" className={css.change}>
        {draft ? <DraftName draft={parseShareDraft(draft)} /> : written.slice(0, 500)}
      </p>
      {refused && (
        <HelpText>{errorText(new VivimError(refused), text, /reply|like|save/.test(kind) ? 'post' : undefined)}</HelpText>
      )}
      <Actions>
        {refused && (
          <ActionButton label={text('app.again')} action={async () => (await offline.layer())?.resend(id)} reload={false} />
        )}
        {draft && <Link href="/shares">{text('phone.drafts.here')}</Link>}
        {written && <CopyButton content={written} what={text('settings.offline.refused.copy')} />}
        <ActionButton
          kind="danger"
          label={text('settings.offline.refused.forget')}
          action={async () => (await offline.layer())?.discard(id)}
          reload={false}
        />
      </Actions>
    </li>
  )
}

/** A rejected change and the reason. It stays until retried or discarded. */
function RejectedChangeItem({ refused, offline }: { refused: RejectedChange; offline: Offline }) {
  const text = useText()
  const { code, shown } = refused
  return (
    <li>
      <p dir="auto" className={css.change}>
        {shown.kind === 'nothing' ? shown.text : text(`settings.offline.refused.${shown.kind}`, { text: shown.text })}
      </p>
      <HelpText>{text(`error.${code}`)}</HelpText>
      <Actions>
        <ActionButton label={text('app.again')} action={async () => (await offline.layer())?.again(refused)} reload={false} />
        <CopyButton content={shown.text} what={text('settings.offline.refused.copy')} />
        <ActionButton
          kind="danger"
          label={text('settings.offline.refused.forget')}
          action={async () => (await offline.layer())?.forget(refused)}
          reload={false}
        />
      </Actions>
    </li>
  )
}
