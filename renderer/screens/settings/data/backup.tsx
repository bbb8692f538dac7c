import { Link } from 'wouter'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Command } from '../../../components/command.tsx'
import { CommandHint } from '../../../components/command-hint.tsx'
import { Notice } from '../../../components/notice.tsx'
import { HelpText, Page, PageSection } from '../../../components/parts.tsx'
import { useAccount } from '../../../queries/account.ts'
import { PhraseSteps } from '../keys/phrase-steps.tsx'
import { CheckBackup } from './check-backup.tsx'
import { MakeBackup } from './make-backup.tsx'
import { ScheduledBackupSettings } from './scheduled-backups.tsx'

/** Creating, verifying and restoring backups. */
export function BackupSection() {
  const text = useText()
  const host = useHost()
  const { data: account } = useAccount()
  return (
    <Page title={text('settings.backup')} lead={text('settings.backup.lead')}>
      {account && !account.phraseConfirmed && (
        <Notice kind="warning">
          <p>{text('settings.backup.words')}</p>
          <PhraseSteps />
        </Notice>
      )}
      <PageSection title={text('settings.backup.make')}>
        <p>{text('settings.backup.make.text')}</p>
        <MakeBackup />
        {host.commandLine && <HelpText>{text('settings.backup.make.or')}</HelpText>}
        <Command line="vivim backup FILE" hint={text('settings.backup.make.hint')} />
        <HelpText>{text('settings.backup.make.often')}</HelpText>
      </PageSection>
      <ScheduledBackupSettings />
      <PageSection title={text('settings.backup.check')}>
        {host.offers('backups.check') ? (
          <CheckBackup />
        ) : (
          <>
            <p>{text('settings.backup.check.text')}</p>
            <Command line="vivim backup --verify FILE" hint={text('settings.backup.check.words')} />
            <Command line="vivim restore FILE --data DIR" hint={text('settings.backup.check.beside')} />
            <Command line="vivim doctor --verify --data DIR" hint={text('settings.backup.check.verify')} />
          </>
        )}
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
      <CommandHint />
    </Page>
  )
}
