import type { ReactNode } from 'react'
import { useIntl } from 'react-intl'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { formatBytes } from '../../components/format/bytes.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import type { SavingState } from '../../queries/saving.ts'
import css from './saving.module.css'

/** Shows the save buttons, then download progress and the result. */
export function Saving({ currentState, children }: { currentState: SavingState; children: ReactNode }) {
  const text = useText()
  const intl = useIntl()
  return (
    <>
      <Actions>
        {currentState.state === 'running' ? (
          <>
            <progress aria-label={text('settings.saving')} />
            <span>
              {currentState.bytes === 0
                ? text('settings.saving.begins')
                : text('settings.saving.so-far', { size: formatBytes(currentState.bytes, intl) })}
            </span>
            <Button onClick={currentState.stop}>{text('app.cancel')}</Button>
          </>
        ) : (
          children
        )}
      </Actions>
      {/* Announce only the start and end. */}
      <p role="status" className={css.said}>
        {currentState.state === 'running' && <span className="visually-hidden">{text('settings.saving')}</span>}
        {currentState.state === 'done' && text('settings.saving.done', { size: formatBytes(currentState.bytes, intl) })}
      </p>
      {currentState.state === 'failed' && (
        <ErrorNotice error={currentState.error} words={!isVivimError(currentState.error) && text('settings.saving.broken')} />
      )}
    </>
  )
}
