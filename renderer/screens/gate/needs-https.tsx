import { useText } from '../../app/language/language.tsx'
import { CodeLine } from '../../components/command.tsx'
import { Gate } from './gate.tsx'

/** A node with TLS serves its certificate's page at this address instead, and that page leads on to HTTPS. */
export function NeedsHttps() {
  const text = useText()
  return (
    <Gate>
      <h1>{text('server.https.title')}</h1>
      <p>{text('server.https.text')}</p>
      <CodeLine line="vivim tls setup" hint={text('server.https.container')} within="VIVIM_LOCAL_TLS=true" />
    </Gate>
  )
}
