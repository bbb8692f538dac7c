import { useState } from 'react'
import { useClock } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Notice } from '../../../components/notice.tsx'
import { PageSection } from '../../../components/parts.tsx'
import { WaitingChanges } from '../../../components/waiting-changes.tsx'
import { type ExportChoice, useExport } from '../../../queries/library/export.ts'
import { useStatus } from '../../../queries/status.ts'
import { Saving } from '../saving.tsx'
import { ExportChoices } from './export-choices.tsx'

/** Exports all or part of the library as an unencrypted file. */
export function ExportPart() {
  const text = useText()
  const now = useClock()
  const { currentState, start } = useExport()
  const isIncomplete = useStatus().data?.account.incomplete
  const [choice, setChoice] = useState<ExportChoice>()
  const begin = () => start(choice ?? {}, `vivim-export-${new Date(now()).toISOString().slice(0, 10)}.zip`)
  return (
    <PageSection title={text('settings.export')}>
      <p>{text('settings.export.what')}</p>
      {isIncomplete && (
        <Notice kind="warning">
          <p>{text('settings.export.incomplete')}</p>
        </Notice>
      )}
      <WaitingChanges />
      {choice && <ExportChoices choice={choice} change={setChoice} />}
      <Saving currentState={currentState}>
        <Button kind="primary" onClick={begin}>
          {text(choice ? 'settings.export.chosen' : 'settings.export.all')}
        </Button>
        {choice ? (
          <Button onClick={() => setChoice(undefined)}>{text('app.cancel')}</Button>
        ) : (
          <Button onClick={() => setChoice({})}>{text('settings.export.choose')}</Button>
        )}
      </Saving>
    </PageSection>
  )
}
