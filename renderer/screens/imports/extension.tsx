import { Link } from 'wouter'
import { extensionPairing } from '../../../node-core/contract/api/library/capture.ts'
import { extensionKeyPattern, pairingCodeOf } from '../../../node-core/contract/capture.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { CodeLine } from '../../components/command.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Page as Frame } from '../../components/page.tsx'
import { Actions, Page, PageSection } from '../../components/parts.tsx'
import { useWrite } from '../../queries/write.ts'
import { Installation } from './extension-installation.tsx'

export default function Extension({ pairing }: { pairing: string | undefined }) {
  const text = useText()
  return (
    <Frame>
      <Page title={text('extension.title')} lead={text('extension.lead')}>
        {pairing && extensionKeyPattern.test(pairing) ? <Confirmation pairing={pairing} /> : <Installation />}
      </Page>
    </Frame>
  )
}

function Confirmation({ pairing }: { pairing: string }) {
  const text = useText()
  const pair = useWrite(extensionPairing['tokens.pair'])
  return (
    <PageSection title={text('extension.confirm')}>
      {pair.isDone ? (
        <Notice>
          <p role="status">{text('extension.connected')}</p>
        </Notice>
      ) : (
        <>
          <p>{text('extension.confirm.text')}</p>
          <CodeLine line={pairingCodeOf(pairing)} />
          <Actions>
            <Button
              kind="primary"
              aria-busy={pair.isPending}
              onClick={() => pair.run({ name: text('extension.title'), key: pairing })}
            >
              {text('extension.allow')}
            </Button>
          </Actions>
        </>
      )}
      <ErrorNotice error={pair.error} />
      <p>
        <Link href="/settings/api">{text('extension.revoke')}</Link>
      </p>
    </PageSection>
  )
}
