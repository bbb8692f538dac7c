import { Archive, Star } from 'lucide-react'
import type { ReactNode } from 'react'
import type { MessageId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { IconButton } from '../../../components/button.tsx'
import { ContinueButton } from '../../../components/continue-button.tsx'
import { ShareButton } from '../../../components/social/sharing/share-button.tsx'
import type { Conversation } from '../../../queries/library/conversation.ts'
import { useEditConversation } from '../../../queries/library/conversations.ts'
import { useTitle } from '../../../queries/library/first-words.ts'
import type { Target } from '../../../queries/library/notes.ts'
import { NeighbourButtons } from '../neighbours.tsx'
import { ownOriginal } from './original-address.ts'
import { ReadingButtons } from './reading-buttons.tsx'
import css from './toolbar.module.css'

/** The reader's fixed toolbar. */
export function Toolbar(props: {
  conversation: Conversation
  /** Whether the main title has scrolled out of view. */
  titled: boolean
  /** The branch that is shown. */
  leaf: MessageId | undefined
  /** The selected units. Without any, the branch is shared. */
  selected: readonly Target[]
  panel: boolean
  togglePanel: () => void
  find: () => void
  leading: ReactNode
  menu: ReactNode
}) {
  const { conversation, selected, leaf, titled, panel, togglePanel, find, leading, menu } = props
  const text = useText()
  const edit = useEditConversation()
  const { starred, archived } = conversation
  return (
    <div className={css.toolbar} role="toolbar" aria-label={text('reader.toolbar')} data-own-bar>
      {leading}
      <span className={css.neighbours}>
        <NeighbourButtons open={conversation.id} />
      </span>
      <span className={css.title} dir="auto" aria-hidden data-shown={titled}>
        {useTitle(conversation.id, conversation.title)}
      </span>
      <IconButton
        label={text(starred ? 'reader.unstar' : 'reader.star')}
        aria-pressed={starred}
        onClick={() => edit.run({ conversation: conversation.id, starred: !starred })}
      >
        <Star size={16} aria-hidden fill={starred ? 'currentColor' : 'none'} />
      </IconButton>
      {archived && (
        <IconButton
          label={text('reader.unarchive')}
          aria-pressed
          onClick={() => edit.run({ conversation: conversation.id, archived: false })}
        >
          <Archive size={16} aria-hidden />
        </IconButton>
      )}
      <ReadingButtons find={find} panelLabel={text('reader.panel')} panel={panel} togglePanel={togglePanel} />
      {!conversation.private && (
        <>
          <ContinueButton id={conversation.id} leaf={leaf} original={ownOriginal(conversation)} />
          <ShareButton
            label={text('social.share')}
            source={{ items: selected.length > 0 ? [...selected] : [conversation.id], leaf }}
          />
        </>
      )}
      {menu}
    </div>
  )
}
