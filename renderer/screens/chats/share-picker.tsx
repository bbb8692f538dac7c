/** Picks library content, shows it as the members will see it, and sends it. */

import { useState } from 'react'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import { search } from '../../../node-core/contract/api/library/search.ts'
import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { type ShareSource, shares } from '../../../node-core/contract/api/social/shares.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { useThrottled } from '../../components/hooks/use-throttled.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import dialog from '../../components/overlays/dialog.module.css'
import { ActionButton, Field, Modal, Pending } from '../../components/social/controls.tsx'
import { ShareChecks } from '../../components/social/share-checks.tsx'
import { ShareParts } from '../../components/social/share-parts.tsx'
import { Preview } from '../../components/social/share-preview.tsx'
import social from '../../components/social/social.module.css'
import { usePreview } from '../../queries/share-preview.ts'
import { useSnapshot } from '../../queries/social.ts'
import css from './chats.module.css'

export function SharePicker({ chat, close }: { chat: string; close: () => void }) {
  const text = useText()
  const [conversation, setConversation] = useState<ConversationId>()
  return (
    <Modal key={conversation} title={text('chat.share')} close={close}>
      {conversation ? (
        <Confirmation chat={chat} conversation={conversation} close={close} />
      ) : (
        <Library pick={setConversation} close={close} />
      )}
    </Modal>
  )
}

function Library({ pick, close }: { pick: (id: ConversationId) => void; close: () => void }) {
  const text = useText()
  const [query, setQuery] = useState('')
  const q = useThrottled(query.trim(), 300)
  const recent = useSnapshot('chat picker recent', conversations['conversations.list'], { limit: 10 })
  const found = useSnapshot('chat picker search', search['search.find'], { q, limit: 20 }, { enabled: q !== '' })
  const items = q ? found.data?.items.flatMap((hit) => hit.conversation ?? []) : recent.data?.items
  return (
    <>
      <Field
        label={text('app.search')}
        type="search"
        maxLength={1000}
        value={query}
        onChange={({ target }) => setQuery(target.value)}
      />
      <div className={css.choices}>
        {!items && <Pending error={(q ? found : recent).error} />}
        {items?.length === 0 && <p className={social.soft}>{text('chat.share.none')}</p>}
        {[...new Map(items?.map(({ id, title }) => [id, title]))].map(([id, title]) => (
          <Button key={id} kind="quiet" onClick={() => pick(id)}>
            <bdi>{title || text('chat.shared')}</bdi>
          </Button>
        ))}
      </div>
      <div className={dialog.actions}>
        <Button onClick={close}>{text('app.cancel')}</Button>
      </div>
    </>
  )
}

function Confirmation({ chat, conversation, close }: { chat: string; conversation: ConversationId; close: () => void }) {
  const text = useText()
  const [source, setSource] = useState<ShareSource>({
    items: [conversation],
    region: /-([A-Z]{2})\b/.exec(navigator.language)?.[1],
  })
  const change = (changes: ShareSource): void => setSource({ ...source, ...changes })
  const { items, omit, keep, accept, hidePersonal, redact, region } = source
  const share = { items, omit, keep, accept, hidePersonal, redact, region }
  const enabled = Boolean(items?.length)
  const request = { ...share, attachments: false }
  const preview = usePreview('chat-share-preview', shares['shares.preview'], request, enabled)
  const shown = enabled ? preview.data : undefined
  return (
    <>
      <ShareParts conversation={conversation} parts={shown?.parts} source={share} change={change} />
      {preview.error && <ErrorNotice error={preview.error} />}
      {shown && <ShareChecks search={preview.search} preview={shown} source={source} change={change} policy={{}} />}
      {shown && <Preview preview={shown} source={source} change={change} />}
      <p className={social.soft}>{text('chat.share.copy')}</p>
      <div className={`${dialog.actions} ${social.footer}`}>
        <Button onClick={close}>{text('app.cancel')}</Button>
        <ActionButton
          kind="primary"
          label={text('chat.send')}
          disabled={!shown?.content.units.length || !preview.isReady}
          action={async (call) => {
            await call(chats['chats.send'], {
              chat,
              share: { ...share, nameModel: preview.nameModel },
              digest: preview.data?.digest,
            })
            close()
          }}
        />
      </div>
    </>
  )
}
