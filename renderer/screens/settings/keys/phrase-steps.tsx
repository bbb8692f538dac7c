import { useState } from 'react'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { useToast } from '../../../components/overlays/toasts.tsx'
import { Actions } from '../../../components/parts.tsx'
import { useReload } from '../../../queries/api.ts'
import { useScheduledBackups } from '../../../queries/backup.ts'
import { useConfirmPhrase } from '../../../queries/locks.ts'
import { PassphraseForm } from '../../locked/passphrase-form.tsx'
import { PhraseForm } from '../../locked/phrase-form.tsx'
import { ActionError, useAsyncAction } from '../../locked/use-async-action.tsx'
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
  const [run, pending, error] = useAsyncAction()
  const backups = useScheduledBackups().data?.folder
  const reload = useReload('account', 'status')
  const show = async (given: { passphrase?: string }) => {
    try {
      await host.call('phrase.show', { ...given, ...(backups && { backups }) })
      // Saving the sheet confirms the phrase.
      await reload()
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
          give={(passphrase) => show({ passphrase })}
          cancel={() => setAsks(false)}
        />
      ) : (
        <>
          <ActionError error={error} />
          <Actions>
            <Button kind={written ? 'plain' : kind} disabled={pending} onClick={() => run(() => show({}))}>
              {text('settings.keys.words.app.show')}
            </Button>
            {!written && <Button onClick={() => setWritten(true)}>{text('settings.keys.words.app.written')}</Button>}
          </Actions>
        </>
      )}
      {written && <ConfirmPhrase close={() => setWritten(false)} />}
    </>
  )
}

function ConfirmPhrase({ close }: { close: () => void }) {
  const text = useText()
  const toast = useToast()
  const confirm = useConfirmPhrase()
  const give = async (phrase: string) => {
    await confirm(phrase)
    toast({ words: text('settings.keys.words.confirmed') })
  }
  return <PhraseForm action={text('settings.keys.words.app.confirm')} give={give} close={close} />
}
