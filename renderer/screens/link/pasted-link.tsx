/** Opens a link that was pasted into the app. It asks first, because that contacts a stranger's server and can use up a view. */
import { useState } from 'react'
import { webLinks } from '../../../node-core/contract/api/social/web-links.ts'
import { findLink, serverOf } from '../../../node-core/contract/social/links/address.ts'
import { fromBase64 } from '../../../node-core/contract/social/links/cipher.ts'
import type { OpenedLink } from '../../../node-core/contract/social/links/reader.ts'
import { KitContext } from '../../../node-core/view/kit.ts'
import { useClock } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { openInvite } from '../../app/open-invite.ts'
import type { Call } from '../../client.ts'
import { Button } from '../../components/button.tsx'
import { appKit } from '../../components/content/kit.ts'
import { ErrorSubject, InputError } from '../../components/errors.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import css from '../../components/social/links/links.module.css'
import social from '../../components/social/social.module.css'
import { useProfile } from '../../queries/social.ts'
import { isUnavailable, LinkPage } from './link-page.tsx'

export default function PastedLink({ pasted, close }: { pasted: string; close(): void }) {
  const text = useText()
  const now = useClock()
  const name = useProfile().data?.profile?.name
  const [link, setLink] = useState<OpenedLink>()
  const address = findLink(pasted)
  function explained(error: unknown): never {
    throw isUnavailable(error) ? new InputError(`${text('links.unavailable')} ${text('links.unavailable.next')}`) : error
  }
  async function open(call: Call): Promise<void> {
    const { files, replies, unreadable = 0, ...share } = await call(webLinks['web-links.open'], { link: pasted }).catch(explained)
    setLink({
      ...share,
      files: files.map((file) => (file === null ? null : fromBase64(file))),
      thread: async () => replies && { replies, unreadable },
      reply: async (draft) => ({
        ...draft,
        ...(await call(webLinks['web-links.reply'], { link: pasted, ...draft })),
        by: 'guest',
        time: now(),
      }),
    })
  }
  const { invite, author } = link ?? {}
  return (
    <Modal title={text('content.page.shared')} close={close} className={link && css.opened}>
      {link ? (
        <>
          <div className={social.row}>
            {invite && (
              <Button onClick={() => openInvite(invite)}>
                {text('links.open.invite', { name: author?.name || author?.handle || '' })}
              </Button>
            )}
            <p className={social.soft}>{text('links.open.unproven')}</p>
          </div>
          <KitContext value={appKit}>
            <LinkPage link={link} name={name} />
          </KitContext>
        </>
      ) : (
        <ErrorSubject value="post">
          <p>{text('links.open.about', { host: address ? serverOf(address) : '' })}</p>
          <div className={social.row}>
            <ActionButton kind="primary" data-autofocus label={text('links.open')} action={open} reload={false} />
          </div>
        </ErrorSubject>
      )}
    </Modal>
  )
}
