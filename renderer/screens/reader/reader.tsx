import { useQueryClient } from '@tanstack/react-query'
import { type ReactNode, startTransition, useCallback, useEffect, useLayoutEffect, useRef, useState } from 'react'
import { Link } from 'wouter'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { warmUpParser } from '../../../node-core/view/markdown/parse.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import buttons from '../../components/button.module.css'
import { Empty } from '../../components/empty.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { useSummary } from '../../queries/library/conversations.ts'
import { usePreparedPreview } from '../../queries/prepared-preview.ts'
import { AfterText } from './after-text.ts'
import { Announcer } from './announce.tsx'
import { ReaderConversationProvider } from './conversation-context.ts'
import { FriendsReplies } from './friends-replies.tsx'
import { NeighbourKeys } from './neighbours.tsx'
import { prefetch } from './prefetch.ts'
import css from './reader.module.css'
import { currentEntryKey, positionOf, positionOfEntry } from './transcript/positions.ts'
import { Skeleton } from './transcript/skeleton.tsx'
import { useStoredPosition } from './transcript/stored-position.ts'
import { Transcript } from './transcript/transcript.tsx'
import { useStart } from './transcript/use-start.ts'
import { useReaderUrl } from './use-reader-url.ts'

// This module is preloaded while the library is idle.
setTimeout(warmUpParser)

/** The conversation reader. `leading` starts the toolbar, usually with a back link. */
export default function Reader({ conversation, leading }: { conversation: ConversationId; leading?: ReactNode }) {
  const client = useClient()
  const queries = useQueryClient()
  // The text is asked for first, and together with what is needed to place it.
  useLayoutEffect(() => prefetch(queries, client, location.pathname + location.search), [queries, client])
  const [isAfterText, setAfterText] = useState(false)
  const shown = useCallback(() => startTransition(() => setAfterText(true)), [])
  return (
    <ReaderConversationProvider key={conversation} value={conversation}>
      <AfterText value={isAfterText}>
        <NeighbourKeys open={conversation} />
        <Announcer>
          <FriendsReplies conversation={conversation}>
            <Opened conversation={conversation} leading={leading} shown={shown} />
          </FriendsReplies>
        </Announcer>
      </AfterText>
    </ReaderConversationProvider>
  )
}

function Opened({ conversation, leading, shown }: { conversation: ConversationId; leading: ReactNode; shown: () => void }) {
  const text = useText()
  const { data, error, refetch } = useSummary(conversation)
  const { leaf, unit, setLeaf } = useReaderUrl(conversation)
  usePreparedPreview(conversation)
  const path = { conversation, leaf }
  // A history entry's saved position takes precedence over the URL.
  const [entry] = useState(() => currentEntryKey(path))
  const [left] = useState(() => positionOfEntry(entry))
  const start = useStart(path, unit)
  const found = start.data
  const moved = found?.leaf
  useEffect(() => {
    if (moved && found) setLeaf(moved, found.unit)
  }, [moved, found, setLeaf])
  const [skipped] = useState(() => (left ? unit : undefined))
  const goal = found && !moved && found.unit !== skipped ? found : undefined
  const opened = useRef(false)
  const [asksNode] = useState(() => !left && !unit && !leaf && !positionOf(path))
  const stored = useStoredPosition(conversation, asksNode)
  const storedLeaf = opened.current || leaf ? undefined : stored?.leaf
  useEffect(() => {
    if (storedLeaf) setLeaf(storedLeaf)
  }, [storedLeaf, setLeaf])

  if (isVivimError(error, 'not-found'))
    return (
      <Frame leading={leading}>
        <Empty
          title={text('reader.gone.title')}
          actions={
            <Link href="/" className={`${buttons['button']} ${buttons['plain']}`}>
              {text('app.library')}
            </Link>
          }
        >
          {text('reader.gone.text')}
        </Empty>
      </Frame>
    )
  const failed = data ? start.error : error
  if (failed && !opened.current)
    return (
      <Frame leading={leading}>
        <ErrorNotice
          error={failed}
          again={() => {
            void refetch()
            if (unit) void start.refetch()
          }}
        />
      </Frame>
    )
  const placed = unit === undefined ? stored !== undefined && !storedLeaf : left !== undefined || goal !== undefined
  if (!data || !(placed || opened.current)) return <Skeleton leading={leading} title={data?.title ?? undefined} />
  opened.current = true
  return (
    <Transcript
      conversation={data}
      leaf={leaf}
      position={left ?? (unit === undefined ? (positionOf(path) ?? stored ?? undefined) : undefined)}
      goal={goal}
      setLeaf={setLeaf}
      leading={leading}
      shown={shown}
    />
  )
}

/** Layout for error and not-found states. */
function Frame({ leading, children }: { leading: ReactNode; children: ReactNode }) {
  const text = useText()
  return (
    <section className={css.reader} aria-label={text('reader')}>
      <div className={css.alone}>
        <div className={css.strip}>{leading}</div>
        <h1 className="visually-hidden">{text('reader')}</h1>
        <div className={css.middle}>{children}</div>
      </div>
    </section>
  )
}
