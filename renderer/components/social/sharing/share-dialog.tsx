/** The steps of the share dialog: the editor, and then the link to hand out or the conversation's other posts. */

import { useState } from 'react'
import { type Share, type ShareSource, shares } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { useWrite } from '../../../queries/write.ts'
import { ErrorSubject } from '../../errors.ts'
import { useReturnFocus } from '../../hooks/use-return-focus.ts'
import { ErrorNotice } from '../../notice.tsx'
import { Modal } from '../../overlays/modal.tsx'
import { OtherPosts, useOtherPosts } from './other-posts.tsx'
import { type Opening, useShareDraft } from './share-draft.ts'
import { type DialogProps, Editor } from './share-editor.tsx'
import { type Saved, Sent, useHandOut } from './share-result.tsx'

type Step = Opening & { hidden?: ShareSource }

const united = (own: readonly string[] = [], more: readonly string[] = []): string[] => [...new Set([...own, ...more])]
/** The choices that hide in `source` what `hidden` hides too. */
const alsoHiding = (source: ShareSource, hidden: ShareSource): ShareSource => ({
  redact: united(source.redact, hidden.redact),
  accept: united(source.accept, hidden.accept),
  ...(hidden.hidePersonal && { hidePersonal: true }),
})

export default function ShareDialog(props: DialogProps) {
  const text = useText()
  const [step, setStep] = useState<Step>()
  const [edits, setEdits] = useState<{ posts: string[]; hidden: ShareSource; areOffered: boolean }>()
  const others = useOtherPosts(props.share?.state === 'draft' ? undefined : props.share?.id).posts.filter(
    ({ id }) => !edits?.posts.includes(id),
  )
  const editOther = useWrite(shares['shares.get'], {
    reload: false,
    done(share) {
      setStep({ initial: share.source, share, hidden: alsoHiding(share.source, edits?.hidden ?? {}) })
      setEdits(edits && { ...edits, areOffered: false })
    },
  })
  // The steps are separate dialogs, and only this component outlives them.
  useReturnFocus()
  if (edits?.areOffered)
    return (
      <OtherPosts
        posts={others}
        action={text('social.shares.edit')}
        open={({ id }) => void editOther.run({ share: id })}
        close={props.close}
      />
    )
  const shown = { ...props, ...step }
  function changed(source: ShareSource): void {
    const id = shown.share?.id ?? ''
    if (others.every((one) => one.id === id)) props.close()
    else setEdits({ posts: [...(edits?.posts ?? []), id], hidden: edits?.hidden ?? source, areOffered: true })
  }
  return (
    <Post
      key={`${step?.share?.id} ${step?.again?.id}`}
      {...shown}
      close={edits && step?.hidden ? () => setEdits({ ...edits, areOffered: true }) : props.close}
      changed={changed}
      shareAgain={(again) => setStep({ initial: shown.initial, share: undefined, again })}
    />
  )
}

function Post({ hidden, ...props }: DialogProps & Step & { changed(source: ShareSource): void; shareAgain(share: Share): void }) {
  const text = useText()
  const { draft, unread, ...drafting } = useShareDraft(props)
  const { sent, handOut } = useHandOut(props.share?.link)
  const [changes, setChanges] = useState<ShareSource>()
  function showLink(saved: Saved, hiding: ShareSource | undefined): void {
    setChanges(hiding)
    handOut(saved)
  }
  if (sent) return <Sent sent={sent} close={changes ? () => props.changed(changes) : props.close} />
  if (unread)
    return (
      <Modal title={text('social.share')} close={props.close}>
        <ErrorNotice error={unread.error} again={() => void unread.again()} />
      </Modal>
    )
  return (
    <ErrorSubject value="share">
      {draft && <Editor {...props} hidden={hidden} draft={draft} {...drafting} handOut={showLink} />}
    </ErrorSubject>
  )
}
