/** Asks whether to connect with the author of a shared file that holds an invite. */

import { useState } from 'react'
import { useLocation } from 'wouter'
import { MAX_NAME_LENGTH } from '../../../node-core/contract/api/social/people.ts'
import { shareInvites } from '../../../node-core/contract/api/social/share-invites.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import type { InviteFile } from '../../app/uploads/invite-files.ts'
import ReadersDialog from '../../app/uploads/readers-dialog.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { Field } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import dialog from '../../components/overlays/dialog.module.css'
import { Modal } from '../../components/overlays/modal.tsx'
import { saveName } from '../../components/social/people/save-name.ts'
import { useProfile } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'
import { acceptInvite, canAskAnyway } from './accept-invite.ts'
import { ConnectConsent, useNetworkStatus } from './connect.tsx'

export default function InviteFileDialog({ file, from, importOnly, close }: InviteFile & { close(): void }) {
  const text = useText()
  const { upload } = useClient()
  const [, go] = useLocation()
  const [, changePreferences] = usePreference()
  const { data: own } = useProfile()
  const status = useNetworkStatus().data
  const [name, setName] = useState('')
  const [isImporting, setImporting] = useState(false)
  const mayConnect = status?.mode === 'off' && !status.torOnly
  const author = { name: from.slice(0, MAX_NAME_LENGTH) }
  const { run, error, isPending } = useWrite(
    async (call, ask: boolean) => {
      if (!own?.profile) await saveName(call, name)
      return await acceptInvite(call, () => upload(shareInvites['shares.accept-file'], ask ? { ask } : {}, file), mayConnect)
    },
    {
      answered: () => changePreferences({ welcomed: true }),
      done({ post }, ask) {
        close()
        // A reply is not delivered before the inviter accepts, and the feed says that they were asked.
        go(post && !ask ? `/post/${post}` : '/feed')
      },
    },
  )
  const ask = canAskAnyway(error)
  function start(): void {
    importOnly()
    close()
  }
  if (isImporting) return <ReadersDialog files={[file]} start={start} close={close} />
  return (
    <Modal title={text('friends.share.open.title', author)} close={close}>
      <PlainForm busy={isPending} onSubmit={() => run(ask)}>
        <p>{text('friends.share.open.about', author)}</p>
        {own && !own.profile && (
          <Field
            label={text('social.profile.name')}
            required
            pattern=".*\S.*"
            data-autofocus
            limit={MAX_NAME_LENGTH}
            value={name}
            onChange={({ target }) => setName(target.value)}
          />
        )}
        {mayConnect && <ConnectConsent onAccepting />}
        <ErrorSubject value="invite">
          <ErrorNotice error={error} />
        </ErrorSubject>
        <p role="status">{isPending && text('friends.progress.looking', author)}</p>
        <div className={dialog.actions}>
          <Button disabled={isPending} onClick={() => setImporting(true)}>
            {text('friends.share.open.import')}
          </Button>
          <Button kind="primary" type="submit" disabled={!own || isPending}>
            {text(ask ? 'friends.ask-anyway' : 'friends.paste.submit')}
          </Button>
        </div>
      </PlainForm>
    </Modal>
  )
}
