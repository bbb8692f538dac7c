import { useState } from 'react'
import type { ShellInput } from '../../../node-core/contract/desktop/shell.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { InputError } from '../../components/errors.ts'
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
  function refused(error: unknown): void {
    if (isVivimError(error, 'cancelled')) return
    throw isVivimError(error, 'conflict') ? new InputError(text('restore.busy')) : error
  }
  const { run, isPending, error } = useWrite(
    (_, input: ShellInput<'restore.begin'>) => host.call('restore.begin', input).catch(refused),
    { reload: false },
  )
  return <RestoreFields lead={lead} isPending={isPending} error={error} start={(phrase, from) => void run({ phrase, from })} />
}

interface FieldsProps {
  lead?: string | undefined
  isPending: boolean
  error: unknown
  start(phrase: string, from: From): void
}

/** The desktop app and a browser ask the same, and differ in how they choose the backup. */
export function RestoreFields({ lead, isPending, error, start }: FieldsProps) {
  const text = useText()
  const [besides, setBesides] = useState<'backup' | 'words'>('backup')
  const [typed, setTyped] = useState('')
  const phrase = parseRecoveryPhrase(typed) ?? ''
  const begin = (from: From): void => start(phrase, from)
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
