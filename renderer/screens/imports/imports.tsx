/** The import screen. */

import { useState } from 'react'
import { usePlaceText } from '../../app/language/place-text.ts'
import { ImportReaders } from '../../components/assistants/import-readers.tsx'
import { Deferred } from '../../components/deferred.tsx'
import { DropArea } from '../../components/forms/drop-area.tsx'
import { useIsTouch } from '../../components/hooks/use-media.ts'
import { Page, PageHead } from '../../components/page.tsx'
import PrivateQuestions from '../../components/projects/private-questions.tsx'
import { SampleOffer } from '../../components/sample-offer.tsx'
import { ServiceSteps } from '../../components/service-steps.tsx'
import { type ImportRun, useImports } from '../../queries/library/imports.ts'
import { LibraryOverview } from '../library/overview/lazy-overview.tsx'
import { Sources } from '../library/sources.tsx'
import { ProtectOffer } from '../welcome/protect.tsx'
import { ActiveImports } from './active-imports.tsx'
import { CopySteps } from './copy-steps.tsx'
import css from './imports.module.css'
import { OneConversation } from './one-conversation.tsx'
import { PastImports } from './past-imports.tsx'
import { RefusedLinks } from './refused-links.tsx'
import { WatchedFolders } from './watched-folders.tsx'

export default function Imports() {
  const text = usePlaceText()
  const { runs } = useImports()
  // On a phone, chats come one at a time, from another app's Copy or Share.
  const isTouch = useIsTouch()
  return (
    <Page>
      <PageHead title={text('imports.title')} lead={!isTouch && text('imports.lead')} />
      {isTouch && <OneConversation />}
      <RefusedLinks />
      {isTouch && <CopySteps />}
      <div className={css.in}>
        <PrivateQuestions />
        <ImportReaders />
        <DropArea />
        <SampleOffer offer={runs?.length === 0} />
      </div>
      <ActiveImports />
      {runs && <OverviewAfterImport runs={runs} />}
      {runs?.length === 1 && <ProtectOffer />}
      {!isTouch && <OneConversation />}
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

/** Shows the library's overview once one of the user's imports has finished while this screen was open. */
function OverviewAfterImport({ runs }: { runs: readonly ImportRun[] }) {
  const finished = runs.filter(({ state, watched }) => state === 'done' && !watched).map(({ id }) => id)
  const [earlier] = useState(finished)
  return finished.some((id) => !earlier.includes(id)) && <LibraryOverview />
}
