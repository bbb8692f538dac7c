/** What the share dialog shows once the share is saved. */

import { useState } from 'react'
import { Link } from 'wouter'
import { type Share, shares } from '../../../../node-core/contract/api/social/shares.ts'
import { webLinks } from '../../../../node-core/contract/api/social/web-links.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/social.ts'
import { useWrite } from '../../../queries/write.ts'
import { Button } from '../../button.tsx'
import { copyText } from '../../copy-text.ts'
import { Disclosure } from '../../forms/disclosure.tsx'
import dialog from '../../overlays/dialog.module.css'
import { Modal } from '../../overlays/modal.tsx'
import { AwaitedDeletion } from '../links/awaited-deletion.tsx'
import { nameOfHost } from '../links/host-choice.tsx'
import { Uploading } from '../links/hosted-link.tsx'
import type { LinkUpload } from '../links/link-options.tsx'
import css from '../social.module.css'
import { SendShareInvite, type SentShare } from './share-invite.tsx'
import { ShareLink } from './share-link.tsx'
import { Recipients, useShareState } from './share-state.tsx'

/** A share's state, which follows its delivery. */
export function LiveState({ sent }: { sent: Share }) {
  const text = useText()
  const share = useRead(shares['shares.get'], { share: sent.id }).data ?? sent
  const [state] = useShareState(share)
  return share.delivery?.total ? `${text('social.state.active')} · ${state}` : state
}

/** Hands out the link or the invite. */
export function Sent({ sent, close }: { sent: SentShare; close: () => void }) {
  const text = useText()
  const share = useRead(shares['shares.get'], { share: sent.id }).data ?? sent
  const [state] = useShareState(share)
  const isHosted = share.hostedLink?.state === 'live'
  const [isCopied, setCopied] = useState(false)
  if (sent.uploadingTo)
    return (
      <Modal title={text('links.making')} close={close}>
        <Uploading host={sent.uploadingTo} />
      </Modal>
    )
  const lacksLink = Boolean(sent.error) && !isHosted
  const invitation = sent.invite && <SendShareInvite share={share} invite={sent.invite} />
  return (
    <Modal
      key="result"
      title={sent.invite && !isHosted ? text('friends.share.ready') : lacksLink ? text('links.failed') : state}
      close={close}
    >
      {(sent.isCopied || isCopied) && <p role="status">{text('links.copied')}</p>}
      {!isHosted && invitation}
      <Recipients share={share} />
      <AwaitedDeletion share={share} />
      <ShareLink
        share={share}
        invite={sent.invite?.link}
        failure={sent.error}
        failedAt={sent.failedAt}
        copied={() => setCopied(true)}
      />
      {isHosted && invitation && <Disclosure title={text('file.save')}>{invitation}</Disclosure>}
      {!sent.invite && <p className={css.soft}>{text('social.share.keep')}</p>}
      <div className={`${dialog.actions} ${css.footer}`}>
        <Link href={`/shares/${share.id}`} className={css.action} onClick={close}>
          {text('social.manage')}
        </Link>
        <Button {...(((!sent.invite && !lacksLink) || isHosted) && { kind: 'primary' })} data-autofocus onClick={close}>
          {text('app.done')}
        </Button>
      </div>
    </Modal>
  )
}

export interface Saved {
  share: SentShare
  upload: LinkUpload | undefined
}

/** Uploads a saved share if it needs that, and copies its new link. `earlier` is the link that the share had before an edit. */
export function useHandOut(earlier: string | null | undefined) {
  const [sent, setSent] = useState<SentShare>()
  const { run } = useWrite(
    async (call, { share, upload }: Saved) => (upload ? await call(webLinks['web-links.upload'], upload) : share),
    {
      async done(linked, { share: { invite }, upload }) {
        const opens = linked.state === 'active' || linked.state === 'scheduled'
        const isFresh = linked.reachable && opens && linked.link !== earlier && (upload || !invite)
        const isCopied = Boolean(isFresh && linked.link && (await copyText(linked.link)))
        setSent({ ...linked, isCopied, ...(invite && { invite }) })
      },
      failed: (error, { share, upload }) => setSent({ ...share, error, failedAt: upload?.host }),
      // The dialog shows the answer, and the stream reloads the rest.
      reload: false,
    },
  )
  function handOut(saved: Saved): void {
    if (saved.upload?.host) setSent({ ...saved.share, uploadingTo: nameOfHost(saved.upload.host) })
    void run(saved)
  }
  return { sent, handOut }
}
