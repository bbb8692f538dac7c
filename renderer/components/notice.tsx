import { type ReactNode, useContext } from 'react'
import { isVivimError } from '../../node-core/contract/errors.ts'
import { useText } from '../app/language/language.tsx'
import { useIsAway } from '../app/offline-context.tsx'
import { Button } from './button.tsx'
import { ErrorSubject, explain, useShownError } from './errors.ts'
import css from './notice.module.css'

/** An inline note, warning or error. */
export const Notice = ({ kind = 'note', children }: { kind?: 'note' | 'warning' | 'danger'; children: ReactNode }) => (
  <div className={css.notice} data-kind={kind} role={kind === 'danger' ? 'alert' : undefined}>
    {children}
  </div>
)

export { ErrorSubject }

interface ErrorProps {
  error: unknown
  again?: (() => void) | undefined
  /** Replaces the error's usual words, where they would mislead. */
  words?: string | false | undefined
}

/** An inline error with an optional retry button. Without an error, it shows nothing. */
export function ErrorNotice({ error, again, words: own }: ErrorProps) {
  const text = useText()
  const subject = useContext(ErrorSubject)
  const isAway = useIsAway()
  useShownError(error)
  if (!error) return null
  if (isAway && isVivimError(error, 'unavailable'))
    return (
      <Notice>
        <p role="status">{text('phone.needs-computer')}</p>
      </Notice>
    )
  const { words, detail } = own ? { words: own, detail: undefined } : explain(error, text, subject)
  return (
    <Notice kind="danger">
      <p>{words}</p>
      {detail && (
        <p className={css.detail} lang="en" dir="auto">
          {detail}
        </p>
      )}
      {again && (
        <div className={css.again}>
          <Button kind="quiet" onClick={again}>
            {text('app.again')}
          </Button>
        </div>
      )}
    </Notice>
  )
}
