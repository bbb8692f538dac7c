import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import { RestoreForm } from '../locked/restore-form.tsx'
import { CliStep } from '../welcome/cli-step.tsx'

/** The restore screen: a form on desktop, CLI instructions in a browser. */
export default function Restore() {
  const text = useText()
  const host = useHost()
  return (
    <Page back={<BackLink to="/" name={text('app.library')} />}>
      <PageHead title={text('restore.title')} lead={text('restore.lead')} />
      {host.offers('restore.begin') ? <RestoreForm host={host} /> : <Commands />}
    </Page>
  )
}

/** This node's data directory already holds an account, so the phrase alone needs a new one. */
const Commands = () => (
  <>
    <CliStep words="restore.typed.backup" command="restore FOLDER" />
    <CliStep words="restore.typed.words" command="account recover --data DIR" />
    <CliStep words="restore.typed.start" command="serve --data DIR" />
  </>
)
