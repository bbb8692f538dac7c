import type { ReactNode } from 'react'
import { useText } from '../../app/language/language.tsx'
import { ImportReaders } from '../../components/assistants/import-readers.tsx'
import { DropArea } from '../../components/forms/drop-area.tsx'
import { SampleOffer } from '../../components/sample-offer.tsx'
import { ServiceSteps } from '../../components/service-steps.tsx'
import { useImports } from '../../queries/library/imports.ts'
import { ActiveImports } from '../imports/active-imports.tsx'
import { KeepSessions } from '../imports/keep-sessions.tsx'
import { PastImports } from '../imports/past-imports.tsx'
import { WatchedFolders } from '../imports/watched-folders.tsx'
import { LibraryOverview } from '../library/overview/lazy-overview.tsx'
import css from './welcome.module.css'

/** Onboarding step: import chats or the sample. After an import, the library's overview comes first. */
export function ChatsStep({ children }: { children: ReactNode }) {
  const text = useText()
  const hasImported = useImports().runs?.some(({ state, watched }) => state === 'done' && !watched)
  return (
    <div className={css.content}>
      {hasImported && <LibraryOverview />}
      <div className={css.section}>
        <p className={css.lead}>{text('welcome.chats.text')}</p>
        {children}
      </div>
      <KeepSessions />
      <div className={css.section}>
        <ImportReaders withLink={false} />
        <DropArea />
        <SampleOffer />
      </div>
      <ActiveImports />
      <PastImports />
      <WatchedFolders />
      <section className={css.section}>
        <h2>{text('imports.how')}</h2>
        <p className={css.soft}>{text('imports.how.lead')}</p>
        <ServiceSteps />
      </section>
    </div>
  )
}
