import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Command } from '../../../components/command.tsx'
import { useShownError } from '../../../components/errors.ts'
import fields from '../../../components/forms/fields.module.css'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { PhraseForm } from '../../locked/phrase-form.tsx'

interface NeedsPhraseProps {
  error: unknown
  title: string
  action: string
  /** Does the same in a terminal. A browser never takes the phrase. */
  command: string
  retry(): void
  close(): void
}

/** Asks for the recovery phrase after an action has failed for lack of the root key. */
export function NeedsPhrase({ error, title, action, command, retry, close }: NeedsPhraseProps) {
  const text = useText()
  const host = useHost()
  useShownError(error)
  return (
    <Modal title={title} close={close}>
      {host.offers('phrase.keep-root') ? (
        <div className={fields.form}>
          <p>{text('devices.phrase.app')}</p>
          <PhraseForm
            action={action}
            give={(_, phrase) => host.call('phrase.keep-root', { phrase })}
            done={retry}
            close={close}
          />
        </div>
      ) : (
        <div className={fields.form}>
          <p>{text('devices.phrase.command')}</p>
          <Command line={command} />
          <div className={dialog.actions}>
            <Button kind="primary" onClick={close}>
              {text('app.close')}
            </Button>
          </div>
        </div>
      )}
    </Modal>
  )
}
