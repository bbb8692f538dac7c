import { useRef } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { useThrottled } from '../../components/hooks/use-throttled.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import css from '../../components/social/social.module.css'
import { maxQueryLength, useHits } from '../../queries/library/search.ts'
import { SocialResults } from '../search/social-results.tsx'

interface Props {
  chat: string
  /** The caller keeps them, so that the next result is one press away. */
  words: string
  setWords(words: string): void
  close(): void
  reveal(message: string): void
}

export default function ChatSearch({ chat, words, setWords, close, reveal }: Props) {
  const text = useText()
  const field = useRef<HTMLInputElement>(null)
  const q = useThrottled(words.trim(), 200)
  const { data, error, hasNextPage, fetchNextPage } = useHits({ q, in: 'messages', chat, order: 'newest' }, 20)
  const pages = q ? (data?.pages ?? []) : []
  // Without the chat's name as their title, the results are headed by their senders.
  const hits = pages
    .flatMap(({ items }) => items)
    .map((hit) => ({ ...hit, social: hit.social && { ...hit.social, title: null } }))
  return (
    <Modal title={text('posts.chat.search')} close={close}>
      <input
        ref={field}
        type="search"
        className={fields.field}
        dir="auto"
        data-autofocus
        aria-label={text('posts.chat.search')}
        maxLength={maxQueryLength}
        value={words}
        onChange={({ target }) => setWords(target.value)}
        onKeyDown={(event) => {
          if (event.nativeEvent.isComposing || (event.key !== 'ArrowDown' && event.key !== 'Enter')) return
          event.preventDefault()
          event.currentTarget.parentElement?.querySelector('a')?.focus()
        }}
      />
      <ErrorNotice error={error} />
      <p className={css.soft} role="status">
        {pages[0] && text('updates.search.count', { count: pages[0].total })}
      </p>
      {hits.length > 0 && (
        <SocialResults
          hits={hits}
          opened={(id) => {
            close()
            reveal(id)
          }}
          leave={() => field.current?.focus()}
        />
      )}
      {q && hasNextPage && <Button onClick={() => void fetchNextPage()}>{text('social.more')}</Button>}
    </Modal>
  )
}
