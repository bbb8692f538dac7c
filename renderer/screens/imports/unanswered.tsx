import { useState } from 'react'
import { useLocation } from 'wouter'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import type { SpeakerAnswer } from '../../../node-core/contract/library/speakers.ts'
import type { SpeakerChoice } from '../../../node-core/text/speaker-labels.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { useResumeImport, useUndoImport } from '../../queries/library/imports.ts'
import css from './paste-form.module.css'
import { SpeakerQuestion } from './speaker-question.tsx'

/** A file that is imported once the person says who speaks in it, or that it is a document. */
export function Unanswered({ id, choices }: { id: ImportId; choices: readonly SpeakerChoice[] }) {
  const text = useText()
  const [, navigate] = useLocation()
  const [resume, discard] = [useResumeImport(), useUndoImport()]
  const hasSpeakers = choices.length > 0
  const [answer, setAnswer] = useState<SpeakerAnswer | undefined>(hasSpeakers ? undefined : { document: true })
  const error = resume.error ?? discard.error
  // The answer replaces this import, so this screen may be gone before a callback of `mutate` would run.
  const add = () =>
    resume.mutateAsync({ import: id, ...answer }).then(
      (run) => navigate(`/import/${run.id}`, { replace: true }),
      () => {},
    )
  return (
    <div className={css.form}>
      {hasSpeakers ? (
        <SpeakerQuestion choices={choices} answer={answer} choose={setAnswer} />
      ) : (
        <p>{text('imports.speakers.none')}</p>
      )}
      <Actions>
        <Button kind="primary" disabled={!answer || resume.isPending} onClick={() => void add()}>
          {text(hasSpeakers ? 'extension.paste.save' : 'imports.speakers.whole')}
        </Button>
        <Button
          kind="quiet"
          disabled={discard.isPending}
          onClick={() =>
            discard.mutateAsync({ import: id }).then(
              () => navigate('/import'),
              () => {},
            )
          }
        >
          {text('app.cancel')}
        </Button>
      </Actions>
      {error && <ErrorNotice error={error} />}
    </div>
  )
}
