import { useState } from 'react'
import { useIntl } from 'react-intl'
import { backups } from '../../../../node-core/contract/api/backups.ts'
import { firstRun } from '../../../../node-core/contract/api/first-run.ts'
import { ignoreErrors } from '../../../../node-core/contract/errors.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Field } from '../../../components/forms/fields.tsx'
import { Actions } from '../../../components/parts.tsx'
import { useRead } from '../../../queries/api.ts'
import { PhraseForm } from '../../locked/phrase-form.tsx'
import { OwnerGate } from '../../welcome/owner-gate.tsx'
import css from '../saving.module.css'

/** Verifies a backup by reading all of it. Requires the recovery phrase. */
export function CheckBackup() {
  const text = useText()
  const intl = useIntl()
  const host = useHost()
  // The desktop app asks for the file in a dialog of its own.
  const isDesktop = host.offers('backups.check')
  const [typedPath, setPath] = useState<string>()
  const [typing, setTyping] = useState(false)
  const [announcement, setAnnouncement] = useState('')
  const schedule = useRead(backups['backups.schedule'], {}, { enabled: typing && !isDesktop }).data
  const path = typedPath ?? schedule?.folder ?? ''
  const close = () => setTyping(false)
  const form = (
    <PhraseForm
      action={text(isDesktop ? 'restore.file' : 'settings.backup.check.button')}
      give={async (call, phrase) => {
        setAnnouncement(text('settings.backup.check.reading'))
        const check = isDesktop
          ? host.call('backups.check', { phrase })
          : call(firstRun['first-run.check-backup'], { path: path.trim(), phrase })
        return await check.catch(ignoreErrors('cancelled')).finally(() => setAnnouncement(''))
      }}
      done={(backup) => {
        if (!backup) return
        const when = intl.formatDate(backup.created, { dateStyle: 'long', timeStyle: 'short' })
        setAnnouncement(text('settings.backup.check.good', { when }))
        close()
      }}
      close={close}
    />
  )
  return (
    <>
      {typing && <p>{text('settings.backup.check.app')}</p>}
      {typing && !isDesktop ? (
        <OwnerGate>
          <Field
            label={text('settings.backup.check.path')}
            dir="ltr"
            value={path}
            onChange={({ target }) => setPath(target.value)}
          />
          {form}
        </OwnerGate>
      ) : typing ? (
        form
      ) : (
        <Actions>
          <Button onClick={() => setTyping(true)}>{text('settings.backup.check.button')}</Button>
        </Actions>
      )}
      <p role="status" className={css.said}>
        {announcement}
      </p>
    </>
  )
}
