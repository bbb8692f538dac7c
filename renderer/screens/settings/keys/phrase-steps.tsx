import { useState } from 'react'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Actions } from '../../../components/parts.tsx'
import { useScheduledBackups } from '../../../queries/backup.ts'
import { PassphraseForm } from '../../locked/passphrase-form.tsx'
import { PhraseForm } from '../../locked/phrase-form.tsx'
import { BrowserPhrase } from '../../welcome/browser-phrase.tsx'

/** Steps to view and confirm the recovery phrase. */
export function PhraseSteps({ kind = 'plain' }: { kind?: 'plain' | 'primary' }) {
  return useHost().offers('phrase.show') ? <DesktopPhraseSteps kind={kind} /> : <BrowserPhrase kind={kind} />
}

/** The host displays the phrase and does not send it to the renderer. */
function DesktopPhraseSteps({ kind }: { kind: 'plain' | 'primary' }) {
  const text = useText()
  const host = useHost()
  const [asks, setAsks] = useState(false)
  const [written, setWritten] = useState(false)
  const backups = useScheduledBackups().data?.folder
  const show = async (given: { passphrase?: string }) => {
    try {
      // biome-ignore lint/plugin: both callers are writes of the form kit.
      await host.call('phrase.show', { ...given, ...(backups && { backups }) })
      setAsks(false)
    } catch (error) {
      if (isVivimError(error, 'passphrase-needed')) setAsks(true)
      // Cancelling is not an error.
      else if (!isVivimError(error, 'cancelled')) throw error
    }
  }
  return (
    <>
      <p>{text('settings.keys.words.app')}</p>
      {asks ? (
        <PassphraseForm
          label={text('settings.keys.words.app.show')}
          wrong={false}
          give={(_, passphrase) => show({ passphrase })}
          cancel={() => setAsks(false)}
        />
      ) : (
        <Actions>
          <ActionButton kind={written ? 'plain' : kind} label={text('settings.keys.words.app.show')} action={() => show({})} />
          {!written && <Button onClick={() => setWritten(true)}>{text('settings.keys.words.app.written')}</Button>}
        </Actions>
      )}
      {written && (
        <PhraseForm
          action={text('settings.keys.words.app.confirm')}
          give={(_, phrase) => host.call('phrase.confirm', { phrase })}
          confirm={() => text('settings.keys.words.confirmed')}
          close={() => setWritten(false)}
        />
      )}
    </>
  )
}
