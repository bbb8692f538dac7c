/** The import screen. */

import { useText } from '../../app/language/language.tsx'
import { ImportReaders } from '../../components/assistants/import-readers.tsx'
import { Deferred } from '../../components/deferred.tsx'
import { DropArea } from '../../components/forms/drop-area.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import PrivateQuestions from '../../components/projects/private-questions.tsx'
import { SampleOffer } from '../../components/sample-offer.tsx'
import { ServiceSteps } from '../../components/service-steps.tsx'
import { useImports } from '../../queries/library/imports.ts'
import { Sources } from '../library/sources.tsx'
import { ProtectOffer } from '../welcome/protect.tsx'
import { ActiveImports } from './active-imports.tsx'
import css from './imports.module.css'
import { OneConversation } from './one-conversation.tsx'
import { PastImports } from './past-imports.tsx'
import { WatchedFolders } from './watched-folders.tsx'

export default function Imports() {
  const text = useText()
  const { runs } = useImports()
  return (
    <Page>
      <PageHead title={text('imports.title')} lead={text('imports.lead')} />
      <div className={css.in}>
        <PrivateQuestions />
        <ImportReaders />
        <DropArea />
        <SampleOffer offer={runs?.length === 0} />
      </div>
      <ActiveImports />
      {runs?.length === 1 && <ProtectOffer />}
      <OneConversation />
      <Deferred>
        <WatchedFolders />
        <Sources />
        <PastImports />
        <section className={css.how}>
          <h2>{text('imports.how')}</h2>
          <p>{text('imports.how.lead')}</p>
          <ServiceSteps />
        </section>
      </Deferred>
    </Page>
  )
}
