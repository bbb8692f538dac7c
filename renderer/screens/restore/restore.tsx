import { useState } from 'react'
import { Redirect } from 'wouter'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import { useRole } from '../../queries/hosting.ts'
import { RESTORED_QUERY } from '../../queries/restore.ts'
import { useHosting } from '../gate/use-hosting.ts'
import { RestoreForm } from '../locked/restore-form.tsx'
import { CliStep } from '../welcome/cli-step.tsx'
import { OwnerGate, useOwnerState } from '../welcome/owner-gate.tsx'
import { RestoreInBrowser } from './in-browser.tsx'

export default function Restore() {
  const text = useText()
  const host = useHost()
  const [isRestored] = useState(() => location.search === RESTORED_QUERY)
  if (isRestored) return <Redirect to="/restore/finish" replace />
  return (
    <Page back={<BackLink to="/" name={text('app.library')} />}>
      <PageHead title={text('restore.title')} lead={text('restore.lead')} />
      {host.offers('restore.begin') ? <RestoreForm host={host} /> : <InBrowser />}
    </Page>
  )
}

function InBrowser() {
  const text = useText()
  const { state } = useOwnerState()
  const role = useRole().data?.role
  const { isHomeServer } = useHosting()
  if (role === 'user') return <p>{text('restore.hosted')}</p>
  if (isHomeServer) return <p>{text('restore.server')}</p>
  if (state === 'elsewhere') return <CliStep words="restore.elsewhere" command="restore FOLDER" />
  return (
    <OwnerGate>
      <RestoreInBrowser />
    </OwnerGate>
  )
}
