import { useState } from 'react'
import type { ShellInput } from '../../../node-core/contract/desktop/shell.ts'
import { ignoreErrors, isVivimError } from '../../../node-core/contract/errors.ts'
import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Choice } from '../../components/forms/choice.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Actions, HelpText } from '../../components/parts.tsx'
import { useWrite } from '../../queries/write.ts'
import locked from './locked.module.css'
import { PhraseField, parseRecoveryPhrase } from './phrase-field.tsx'

type From = ShellInput<'restore.begin'>['from']

/** Starts a restore with the recovery phrase. The progress screen then replaces this form. */
export function RestoreForm({ host, lead }: { host: Host; lead?: string }) {
  const text = useText()
  const [besides, setBesides] = useState<'backup' | 'words'>('backup')
  const [typed, setTyped] = useState('')
  const phrase = parseRecoveryPhrase(typed) ?? ''
  const {
    run: begin,
    isPending,
    error,
  } = useWrite((_, from: From) => host.call('restore.begin', { phrase, from }).catch(ignoreErrors('cancelled')), {
    reload: false,
  })
  const disabled = isPending || !phrase
  return (
    <div className={locked.form}>
      <PlainForm busy={disabled} onSubmit={() => begin(besides === 'words' ? 'words' : 'file')}>
        {lead && <HelpText>{lead}</HelpText>}
        <PhraseField value={typed} change={setTyped} />
        <Choice
          label={text('restore.from')}
          value={besides}
          change={setBesides}
          options={(['backup', 'words'] as const).map((value) => ({
            value,
            label: text(`restore.from.${value}`),
            more: text(`restore.from.${value}.more`),
          }))}
        />
        <ErrorNotice error={error} words={isVivimError(error, 'already-there') && text('restore.already')} />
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
      </PlainForm>
    </div>
  )
}
