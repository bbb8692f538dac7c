import { useState } from 'react'
import type { ShellInput } from '../../../node-core/contract/desktop/shell.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { Notice } from '../../components/notice.tsx'
import { Actions, HelpText } from '../../components/parts.tsx'
import { Choice } from '../settings/choice.tsx'
import locked from './locked.module.css'
import { PhraseField, parseRecoveryPhrase } from './phrase-field.tsx'
import css from './restore-form.module.css'
import { ActionError, useAsyncAction } from './use-async-action.tsx'

type From = ShellInput<'restore.begin'>['from']

/** Starts a restore with the recovery phrase. The progress screen then replaces this form. */
export function RestoreForm({ host, lead }: { host: Host; lead?: string }) {
  const text = useText()
  const [besides, setBesides] = useState<'backup' | 'words'>('backup')
  const [typed, setTyped] = useState('')
  const [run, pending, error] = useAsyncAction()
  const phrase = parseRecoveryPhrase(typed)
  const begin = (from: From) => {
    if (phrase === undefined) return
    run(async () => {
      try {
        await host.call('restore.begin', { phrase, from })
      } catch (error) {
        // Cancelling is not an error.
        if (!isVivimError(error, 'cancelled')) throw error
      }
    })
  }
  const submit = handleSubmit(() => begin(besides === 'words' ? 'words' : 'file'))
  const disabled = pending || phrase === undefined
  return (
    <form className={`${fields.form} ${locked.form}`} onSubmit={submit}>
      {lead && <HelpText>{lead}</HelpText>}
      <PhraseField value={typed} change={setTyped} />
      <div className={css.besides}>
        <Choice
          name={text('restore.from')}
          value={besides}
          change={setBesides}
          options={(['backup', 'words'] as const).map((value) => ({
            value,
            label: text(`restore.from.${value}`),
            more: text(`restore.from.${value}.more`),
          }))}
        />
      </div>
      {isVivimError(error, 'already-there') ? (
        <Notice kind="danger">
          <p>{text('restore.already')}</p>
        </Notice>
      ) : (
        <ActionError error={error} />
      )}
      <Actions>
        <Button type="submit" kind="primary" disabled={disabled}>
          {text(besides === 'words' ? 'restore.words' : 'restore.file')}
        </Button>
        {besides === 'backup' && (
          <Button disabled={disabled} onClick={() => begin('folder')}>
            {text('restore.folder')}
          </Button>
        )}
      </Actions>
    </form>
  )
}
