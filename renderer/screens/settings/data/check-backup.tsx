import { useState } from 'react'
import { useIntl } from 'react-intl'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Actions } from '../../../components/parts.tsx'
import { PhraseForm } from '../../locked/phrase-form.tsx'
import css from '../saving.module.css'

/** Verifies a backup by reading all of it. Requires the recovery phrase. */
export function CheckBackup() {
  const text = useText()
  const intl = useIntl()
  const host = useHost()
  const [typing, setTyping] = useState(false)
  const [announcement, setAnnouncement] = useState('')
  const give = async (phrase: string) => {
    setAnnouncement(text('settings.backup.check.reading'))
    try {
      const { created } = await host.call('backups.check', { phrase })
      const when = intl.formatDate(created, { dateStyle: 'long', timeStyle: 'short' })
      setAnnouncement(text('settings.backup.check.good', { when }))
      setTyping(false)
    } catch (error) {
      setAnnouncement('')
      // Cancelling is not an error.
      if (!isVivimError(error, 'cancelled')) throw error
    }
  }
  return (
    <>
      <p>{text('settings.backup.check.app')}</p>
      {typing ? (
        <PhraseForm action={text('restore.file')} give={give} close={() => setTyping(false)} />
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
