/** Picks library content, shows it as the members will see it, and sends it. */

import { useState } from 'react'
import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { type ShareSource, shares } from '../../../node-core/contract/api/social/shares.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { outsideAudience } from '../../../node-core/contract/social/saved-copy.ts'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { ReviewDialog } from '../../components/social/review/review-dialog.tsx'
import { useReview } from '../../components/social/review/use-review.ts'
import { ConversationPicker } from '../../components/social/sharing/conversation-picker.tsx'
import { SavedTexts } from '../../components/social/sharing/saved-texts.tsx'
import { usePreview } from '../../queries/share-preview.ts'

interface Props {
  chat: string
  /** The ids of the other members. */
  people: readonly string[]
  close(): void
}

export function SharePicker({ chat, people, close }: Props) {
  const text = useText()
  const [conversation, setConversation] = useState<ConversationId>()
  return conversation ? (
    <Confirmation chat={chat} people={people} conversation={conversation} close={close} />
  ) : (
    <ConversationPicker title={text('chat.share')} pick={setConversation} close={close} />
  )
}

function Confirmation({ chat, people, conversation, close }: Props & { conversation: ConversationId }) {
  const text = useText()
  const [source, setSource] = useState<ShareSource>({
    items: [conversation],
    region: /-([A-Z]{2})\b/.exec(navigator.language)?.[1],
  })
  const change = (changes: ShareSource): void => setSource({ ...source, ...changes })
  const { items, omit, include, keep, accept, hidePersonal, hideSecrets, redact, region } = source
  const share = { items, omit, include, keep, accept, hidePersonal, hideSecrets, redact, region }
  const enabled = Boolean(items?.length)
  const request = { ...share, attachments: false }
  const preview = usePreview('chat-share-preview', shares['shares.preview'], request, enabled)
  const shown = enabled ? preview.data : undefined
  const refused = outsideAudience(shown?.saved ?? [], { people })
  const review = useReview({ preview: shown, source, change, isCurrent: preview.isCurrent, keepsHighlight: true })
  return (
    <ReviewDialog
      title={text('chat.share')}
      close={close}
      review={review}
      search={preview.search}
      policy={{}}
      notice={<ErrorNotice error={preview.error} />}
      hint={text('chat.share.copy')}
      actions={
        <ActionButton
          kind="primary"
          label={text('chat.send')}
          disabled={!shown?.content.units.length || !preview.isReady || refused.length > 0}
          action={(call) =>
            call(chats['chats.send'], { chat, share: { ...share, nameModel: preview.nameModel }, digest: preview.data?.digest })
          }
          done={close}
        />
      }
    >
      <SavedTexts refused={refused} />
    </ReviewDialog>
  )
}
