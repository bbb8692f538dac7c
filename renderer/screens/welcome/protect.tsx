import { Link } from 'wouter'
import { backups } from '../../../node-core/contract/api/backups.ts'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import { PageSection } from '../../components/parts.tsx'
import { useAccount } from '../../queries/account.ts'
import { useScheduledBackups } from '../../queries/backup.ts'
import { useProblems } from '../../queries/problems.ts'
import { useWrite } from '../../queries/write.ts'
import { PhraseSteps } from '../settings/keys/phrase-steps.tsx'
import { BackupFolder } from './backup-folder.tsx'

/** Offers a backup folder, and then the recovery sheet, which names that folder. */
export default function Protect() {
  const text = useText()
  const { data: account } = useAccount()
  const { data: plan } = useScheduledBackups()
  const decline = useWrite(backups['backups.set-schedule'])
  const isAsked = useProblems()?.some(({ kind }) => kind === 'no-backup')
  return (
    <Page back={<BackLink to="/" name={text('app.library')} />}>
      <PageHead title={text('protect.title')} lead={text('protect.lead')} />
      {plan && (
        <PageSection title={text('settings.backup.own')}>
          <BackupFolder kind={isAsked ? 'primary' : 'plain'}>
            {isAsked && (
              <Button kind="quiet" onClick={() => decline.run({ folder: null, every: plan.every, keep: plan.keep })}>
                {text('protect.decline')}
              </Button>
            )}
          </BackupFolder>
          <ErrorNotice error={decline.error} />
        </PageSection>
      )}
      <PageSection title={text('protect.sheet')}>
        <p aria-live="polite">{text(account?.phraseConfirmed ? 'welcome.phrase.confirmed' : 'protect.sheet.text')}</p>
        {account?.phraseConfirmed && <p>{text('protect.sheet.keep')}</p>}
        {account && !account.phraseConfirmed && <PhraseSteps kind={isAsked ? 'plain' : 'primary'} />}
      </PageSection>
    </Page>
  )
}

/** Shown with the first import, until the library has backups and a saved phrase. */
export function ProtectOffer() {
  const text = useText()
  if (!useProblems()?.some(({ kind }) => kind === 'no-backup' || kind === 'phrase-unconfirmed')) return null
  return (
    <Notice>
      <p>{text('protect.lead')}</p>
      <Link href="/protect">{text('protect.offer')}</Link>
    </Notice>
  )
}
