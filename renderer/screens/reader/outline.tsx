import { useEffect, useMemo, useRef } from 'react'
import { VList, type VListHandle } from 'virtua'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Row } from '../../components/row.tsx'
import { type OutlineEntry, useOutline } from '../../queries/library/conversation.ts'
import type { UnitPath } from '../../queries/library/units.ts'
import css from './outline.module.css'
import { type TopIndex, useRestedTopIndex } from './transcript/top-index.ts'

export type Heading = Pick<OutlineEntry, 'index' | 'kind' | 'level' | 'text'>
interface Props {
  top: TopIndex
  go: (index: number) => void
}

/** The outline of a conversation in the library. */
export function PathOutline({ path, ...props }: Props & { path: UnitPath }) {
  const text = useText()
  const { items, error, refetch, more, loadingMore } = useOutline(path.conversation, path.leaf)
  if (!items) return error && <ErrorNotice error={error} again={() => void refetch()} />
  return (
    <>
      <Outline entries={items} {...props} />
      {more && (
        <Button kind="quiet" disabled={loadingMore} onClick={more}>
          {text('reader.outline.more')}
        </Button>
      )}
    </>
  )
}

/** An outline of questions and headings that marks the current position. */
export function Outline({ entries, top, go }: Props & { entries: readonly Heading[] }) {
  const text = useText()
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

  if (entries.length === 0) return <p className={css.none}>{text('reader.outline.none')}</p>
  return (
    <VList ref={list} className={css.list} data={entries}>
      {(entry, at) => (
        <Row
          key={entry.index}
          as="button"
          wrap
          name={<span data-words={entry.text} />}
          className={css.entry}
          data-kind={entry.kind}
          style={{
            paddingInlineStart: `calc(var(--space-3) * ${entry.kind === 'question' ? 1 : 2 + entry.level - shallowest})`,
          }}
          aria-current={at === current ? 'location' : undefined}
          aria-label={entry.text}
          onClick={() => go(entry.index)}
        />
      )}
    </VList>
  )
}
