import type { MessageId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { ContinueButton } from '../../../components/continue-button.tsx'
import { OriginalLink } from '../../../components/continue-original.tsx'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useAfterText } from '../after-text.ts'
import { ownOriginal } from '../header/original-address.ts'
import css from '../reader.module.css'

/** The buttons for continuing the conversation, below its last message. */
export function ContinueRow({ conversation, leaf }: { conversation: Conversation; leaf: MessageId | undefined }) {
  const text = useText()
  const original = ownOriginal(conversation)
  // Opening the original sends nothing, so it is also offered for a private chat.
  const canSend = !conversation.private && conversation.kind === null
  if (!useAfterText() || !(original || canSend)) return null
  return (
    <div className={css.continue}>
      {original && <OriginalLink original={original} kind="plain" />}
      {canSend && (
        <ContinueButton
          id={conversation.id}
          leaf={leaf}
          label={text(original ? 'agents.continue.other' : 'agents.continue.title')}
        />
      )}
    </div>
  )
}
