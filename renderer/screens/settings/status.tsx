import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { usePlaceText } from '../../app/language/place-text.ts'
import { useReachable } from '../../app/live-context.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { Command } from '../../components/command.tsx'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Fact, Facts, PageSection } from '../../components/parts.tsx'
import { ProblemList } from '../../components/problem-list.tsx'
import { useAddedComputers } from '../../queries/devices.ts'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { useOtherNodes } from '../../queries/nodes.ts'
import { useOverview } from '../../queries/overview.ts'
import { useProblems } from '../../queries/problems.ts'
import { type Status, useStatus } from '../../queries/status.ts'
import { DamageRepair } from './data/damage.tsx'
import { Maintenance, Redate } from './data/maintenance.tsx'
import { UpdatesPart } from './desktop/updates.tsx'
import { HeldGroups } from './held-groups.tsx'
import { useKeychainName } from './keys/keychain-name.ts'
import { Part } from './part.tsx'

/** Node status, warnings and maintenance. */
export function StatusSection() {
  const text = useText()
  const reachable = useReachable()
  const hosted = useIsHostedUser()
  const may = useCapability('admin') && !hosted
  const { data: status, error, refetch } = useStatus()
  const problems = useProblems()
  if (!status)
    return (
      <PageSection title={text('settings.status')}>
        {error ? <ErrorNotice error={error} again={() => void refetch()} /> : <Loading />}
        {/* A database written by a newer version requires an update. */}
        {error && <UpdatesPart />}
      </PageSection>
    )
  const has = (kind: string): boolean => problems?.some((problem) => problem.kind === kind) ?? false
  const lead = reachable
    ? problems && text('settings.status.lead', { troubles: problems.length })
    : text('settings.status.offline')
  return (
    <>
      <PageSection title={text('settings.status')}>
        <p role="status">{lead}</p>
        {problems?.[0] && <ProblemList items={problems} />}
        {may && <DamageRepair isDamaged={has('damage')} />}
        {may && has('clock-was-ahead') && <Redate />}
        {/* A session without the list of problems may still send. */}
        {(!problems || has('members-unconfirmed')) && <HeldGroups />}
        {has('keys-missing') && <Command line="vivim account recover" hint={text('settings.keys.recover')} />}
        {(has('new-release') || has('old-build')) && <Command line="vivim update" hint={text('problems.new-release.action')} />}
        <StatusFacts status={status} />
      </PageSection>
      <UpdatesPart />
      {may && (
        <Part title={text('settings.status.closer')} folded>
          <Maintenance kind="verify" />
          <Maintenance kind="rebuild" />
        </Part>
      )}
    </>
  )
}

function StatusFacts({ status }: { status: Status }) {
  const added = useAddedComputers()
  const text = useText()
  const intl = useIntl()
  const keychain = useKeychainName(status.keychain)
  const { data: nodes } = useOtherNodes()
  const { data: node } = useOverview()
  const overviewText = usePlaceText()
  // A hosted user is not told where the server listens.
  const hosted = useIsHostedUser()
  const { account, imports, integrity, reach, address, version, started } = status
  return (
    <Facts>
      {node && (
        <Fact name={text('friends.reach')}>
          <Link href="/settings/network">{overviewText(`overview.headline.${node.headline}`, { name: node.home ?? '' })}</Link>
        </Fact>
      )}
      {!hosted && (
        <Fact
          name={text('settings.status.reach')}
          more={
            nodes &&
            text(`settings.status.reach.${reach}.more`, {
              address: address ?? text('settings.status.reach.nowhere'),
              calls: text('settings.status.calls', { count: Math.max(nodes.length, added.length) }),
            })
          }
        >
          {text(`settings.status.reach.${reach}`)}
        </Fact>
      )}
      <Fact name={text('settings.status.holds')}>
        <Link href="/">
          {text('settings.status.holds.value', { conversations: account.conversations, messages: account.messages })}
        </Link>
      </Fact>
      <Fact name={text('settings.status.imports')}>
        <Link href="/import">
          {text('settings.status.imports.value', { running: imports.running, waiting: imports.waiting })}
        </Link>
      </Fact>
      <Fact name={text('settings.status.store')}>
        {integrity.state === 'sound' && integrity.checked !== null
          ? text('settings.status.store.checked', {
              when: intl.formatDate(integrity.checked, { dateStyle: 'medium', timeStyle: 'short' }),
            })
          : text(`settings.status.store.${integrity.state}`)}
      </Fact>
      <Fact name={text('settings.status.keychain')}>
        <Link href="/settings/keys">{keychain}</Link>
      </Fact>
      <Fact name={text('settings.status.started')}>
        <TimeAgo time={started} />
      </Fact>
      <Fact name={text('settings.status.version')}>{version}</Fact>
    </Facts>
  )
}
