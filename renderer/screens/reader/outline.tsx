import { useEffect, useMemo, useRef } from 'react'
import { VList, type VListHandle } from 'virtua'
import type { ConversationId, MessageId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { type OutlineEntry, useOutline } from '../../queries/library/conversation.ts'
import css from './outline.module.css'
import { type TopIndex, useRestedTopIndex } from './transcript/top-index.ts'

/** An outline of questions and headings that marks the current position. */
export function Outline(props: {
  conversation: ConversationId
  leaf: MessageId | undefined
  top: TopIndex
  go: (entry: OutlineEntry) => void
}) {
  const { conversation, leaf, top, go } = props
  const text = useText()
  const { items, error, refetch, more, loadingMore } = useOutline(conversation, leaf)
  const entries = useMemo(() => items ?? [], [items])
  const index = useRestedTopIndex(top)
  const current = Math.max(
    0,
    entries.findLastIndex((entry) => entry.index <= index),
  )
  const list = useRef<VListHandle>(null)
  useEffect(() => {
    list.current?.scrollToIndex(current, { align: 'nearest' })
  }, [current])
  const shallowest = useMemo(() => Math.min(6, ...entries.flatMap(({ level }) => (level > 0 ? [level] : []))), [entries])

  if (error && !items) return <ErrorNotice error={error} again={() => void refetch()} />
  if (!items) return null
  if (entries.length === 0) return <p className={css.none}>{text('reader.outline.none')}</p>
  return (
    <>
      <VList ref={list} className={css.list} data={entries}>
        {(entry, at) => (
          <button
            key={entry.unit}
            type="button"
            className={css.entry}
            data-kind={entry.kind}
            style={{
              paddingInlineStart: `calc(var(--space-3) * ${entry.kind === 'question' ? 1 : 2 + entry.level - shallowest})`,
            }}
            aria-current={at === current ? 'location' : undefined}
            aria-label={entry.text}
            onClick={() => go(entry)}
          >
            <span data-words={entry.text} />
          </button>
        )}
      </VList>
      {more && (
        <Button kind="quiet" disabled={loadingMore} onClick={more}>
          {text('reader.outline.more')}
        </Button>
      )}
    </>
  )
}
