import { useState } from 'react'
import { useLocation } from 'wouter'
import { imports } from '../../../node-core/contract/api/library/imports.ts'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import type { SpeakerAnswer } from '../../../node-core/contract/library/speakers.ts'
import type { SpeakerChoice } from '../../../node-core/text/speaker-labels.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { useWrite } from '../../queries/write.ts'
import css from './paste-form.module.css'
import { SpeakerQuestion } from './speaker-question.tsx'

/** A file that is imported once the person says who speaks in it, or that it is a document. */
export function Unanswered({ id, choices }: { id: ImportId; choices: readonly SpeakerChoice[] }) {
  const text = useText()
  const [, navigate] = useLocation()
  // The answer replaces this import, so this screen may be gone before it arrives.
  const here = `/import/${id}`
  const leave = (to: string) => location.pathname === here && navigate(to, { replace: true })
  const resume = useWrite(imports['imports.resume'], { answered: (run) => leave(`/import/${run.id}`) })
  const discard = useWrite(imports['imports.undo'], { answered: () => leave('/import') })
  const hasSpeakers = choices.length > 0
  const [answer, setAnswer] = useState<SpeakerAnswer | undefined>(hasSpeakers ? undefined : { document: true })
  const error = resume.error ?? discard.error
  return (
    <div className={css.form}>
      {hasSpeakers ? (
        <SpeakerQuestion choices={choices} answer={answer} choose={setAnswer} />
      ) : (
        <p>{text('imports.speakers.none')}</p>
      )}
      <Actions>
        <Button kind="primary" disabled={!answer || resume.isPending} onClick={() => resume.run({ import: id, ...answer })}>
          {text(hasSpeakers ? 'extension.paste.save' : 'imports.speakers.whole')}
        </Button>
        <Button kind="quiet" aria-busy={discard.isPending} onClick={() => discard.run({ import: id })}>
          {text('app.cancel')}
        </Button>
      </Actions>
      <ErrorNotice error={error} />
    </div>
  )
}
