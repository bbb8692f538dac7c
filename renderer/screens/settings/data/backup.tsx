import { Link } from 'wouter'
import { useText } from '../../../app/language/language.tsx'
import { Notice } from '../../../components/notice.tsx'
import { HelpText, Page, PageSection } from '../../../components/parts.tsx'
import { useAccount } from '../../../queries/account.ts'
import { useStatus } from '../../../queries/status.ts'
import { PhraseSteps } from '../keys/phrase-steps.tsx'
import { CheckBackup } from './check-backup.tsx'
import { MakeBackup } from './make-backup.tsx'
import { ScheduledBackupSettings } from './scheduled-backups.tsx'

/** Creating, verifying and restoring backups. */
export function BackupSection() {
  const text = useText()
  const { data: account } = useAccount()
  const isIncomplete = useStatus().data?.account.incomplete
  return (
    <Page title={text('settings.backup')} lead={text('settings.backup.lead')}>
      {account && !account.phraseConfirmed && (
        <Notice kind="warning">
          <p>{text('settings.backup.words')}</p>
          <PhraseSteps />
        </Notice>
      )}
      {isIncomplete && (
        <Notice kind="warning">
          <p>{text('settings.backup.incomplete')}</p>
        </Notice>
      )}
      <PageSection title={text('settings.backup.make')}>
        <p>{text('settings.backup.make.text')}</p>
        <MakeBackup />
        <HelpText>{text('settings.backup.make.often')}</HelpText>
      </PageSection>
      <ScheduledBackupSettings />
      <PageSection title={text('settings.backup.check')}>
        <CheckBackup />
      </PageSection>
      <PageSection title={text('settings.backup.restore')}>
        <p>
          <Link href="/restore">{text('restore.link')}</Link>
        </p>
      </PageSection>
      <PageSection title={text('settings.backup.or-export')}>
        <p>{text('settings.backup.or-export.text')}</p>
        <p>
          <Link href="/settings/storage">{text('settings.backup.or-export.link')}</Link>
        </p>
      </PageSection>
    </Page>
  )
}
