/** Picks a conversation of the library, or saves a pasted one and picks that. */
import { MessagesSquare, X } from 'lucide-react'
import { useState } from 'react'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import { search } from '../../../../node-core/contract/api/library/search.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { useSnapshot } from '../../../queries/social.ts'
import { PasteForm } from '../../../screens/imports/paste-form.tsx'
import { Button } from '../../button.tsx'
import { Field } from '../../forms/fields.tsx'
import { useThrottled } from '../../hooks/use-throttled.ts'
import { Modal } from '../../overlays/modal.tsx'
import { Pending } from '../controls.tsx'
import css from '../social.module.css'
import own from './share.module.css'

export function ConversationPicker({ title, pick, close }: { title: string; pick(id: ConversationId): void; close(): void }) {
  const text = useText()
  const [query, setQuery] = useState('')
  const q = useThrottled(query.trim(), 300)
  const recent = useSnapshot('picker recent', conversations['conversations.list'], { limit: 6, private: false })
  const found = useSnapshot('picker search', search['search.find'], { q, limit: 20, private: false }, { enabled: q !== '' })
  const items = q ? found.data?.items.flatMap((hit) => hit.conversation ?? []) : recent.data?.items
  return (
    <Modal title={title} close={close}>
      <Field
        label={text('app.search')}
        type="search"
        limit={1000}
        value={query}
        onChange={({ target }) => setQuery(target.value)}
      />
      <div className={own.choices}>
        {!items && <Pending error={(q ? found : recent).error} />}
        {items?.length === 0 && <p className={css.soft}>{text('chat.share.none')}</p>}
        {[...new Map(items?.map(({ id, title: name }) => [id, name]))].map(([id, name]) => (
          <Button key={id} kind="quiet" onClick={() => pick(id)}>
            <bdi>{name || text('library.untitled')}</bdi>
          </Button>
        ))}
      </div>
      <PasteForm saved={pick} />
    </Modal>
  )
}

export function AttachConversation({
  isAttached,
  attach,
}: {
  isAttached: boolean
  attach(id: ConversationId | undefined): void
}) {
  const text = useText()
  const [isOpen, setOpen] = useState(false)
  const Icon = isAttached ? X : MessagesSquare
  return (
    <div>
      <Button kind="quiet" onClick={() => (isAttached ? attach(undefined) : setOpen(true))}>
        <Icon size={16} aria-hidden />
        {text(isAttached ? 'social.share.detach' : 'social.share.attach')}
      </Button>
      {isOpen && (
        <ConversationPicker
          title={text('social.share.attach')}
          close={() => setOpen(false)}
          pick={(id) => {
            setOpen(false)
            attach(id)
          }}
        />
      )}
    </div>
  )
}
