import { useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { useLatch } from '../../components/hooks/use-latch.ts'
import { Page, PageHead } from '../../components/page.tsx'
import { Entries, PageSection } from '../../components/parts.tsx'
import { RestoredLinks } from '../../components/social/sharing/restored-links.tsx'
import { useSetupPlan } from '../../queries/agents.ts'
import { useDevices } from '../../queries/devices.ts'
import { WatchedFolders } from '../imports/watched-folders.tsx'
import { ConnectOverInternet } from '../network/connect.tsx'
import { DeviceEntry } from '../settings/devices/devices.tsx'
import { isSetUp, RecallOffer } from '../settings/recall-offer.tsx'
import { BackupFolder } from '../welcome/backup-folder.tsx'

/** Offers everything that a backup does not hold. */
export default function FinishRestore() {
  const text = useText()
  const { data: plan } = useSetupPlan()
  const hasAgents = useLatch(plan && !isSetUp(plan))
  const { data: devices } = useDevices()
  // A computer stays listed once it is revoked, because its entry then asks about its last changes.
  const [offered, setOffered] = useState<readonly string[]>([])
  const computers = devices?.filter(
    ({ did, current, state, kind }) =>
      offered.includes(did) || (!current && state === 'active' && (kind === 'desktop' || kind === 'server')),
  )
  if (computers && computers.length > offered.length) setOffered(computers.map(({ did }) => did))
  const phones = devices?.filter(({ state }) => state === 'unconfirmed')
  return (
    <Page back={<BackLink to="/" name={text('app.library')} />}>
      <PageHead title={text('restore.finish')} />
      <PageSection title={text('restore.finish.missing')}>
        <p>{text('restore.finish.missing.text')}</p>
        <p>{text('restore.finish.missing.check')}</p>
      </PageSection>
      <RestoredLinks />
      {phones?.[0] && (
        <PageSection title={text('restore.finish.phones')}>
          <Entries>
            {phones.map((device) => (
              <DeviceEntry key={device.did} device={device} own={false} may />
            ))}
          </Entries>
        </PageSection>
      )}
      <PageSection title={text('settings.backup.own')}>
        <BackupFolder />
      </PageSection>
      {plan && hasAgents && (
        <PageSection title={text('recall.title')}>
          <RecallOffer plan={plan} />
        </PageSection>
      )}
      {plan && !hasAgents && <WatchedFolders />}
      {computers?.[0] && (
        <PageSection title={text('restore.finish.lost')}>
          <Entries>
            {computers.map((device) => (
              <DeviceEntry key={device.did} device={device} own={false} may />
            ))}
          </Entries>
        </PageSection>
      )}
      <PageSection title={text('restore.finish.connect')}>
        <ConnectOverInternet />
      </PageSection>
    </Page>
  )
}
