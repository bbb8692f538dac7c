import { useCallback, useEffect, useMemo } from 'react'
import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { cardOf } from '../../../node-core/contract/social/card.ts'
import { useText } from '../../app/language/language.tsx'
import { useIsAway } from '../../app/offline-context.tsx'
import { useSlow } from '../../app/use-slow.ts'
import { Empty } from '../../components/empty.tsx'
import { TimeAgo } from '../../components/format/time-ago.tsx'
import { Pending } from '../../components/social/controls.tsx'
import css from '../../components/social/posts/post.module.css'
import { Entry } from '../../components/social/posts/post-card.tsx'
import { Back, SocialPage } from '../../components/social/social-page.tsx'
import { usePages, useSnapshot } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'
import { SharedReader } from '../reader/shared/shared-reader.tsx'
import { positionOf } from '../reader/transcript/positions.ts'
import type { StorePlace } from '../reader/transcript/use-scroll-position.ts'
import { MAX_MESSAGES } from './use-reveal.ts'

/** Library content from a chat, in the reader. */
export default function MessageReader({ chat, id }: { chat: string; id: string }) {
  const text = useText()
  const { items, error, more, loadingMore } = usePages(chats['chats.messages'], { chat })
  const message = isVivimError(error, 'not-found') ? undefined : items?.find((one) => one.id === id)
  const isLooking = !items || (!message && more !== undefined && items.length < MAX_MESSAGES)
  useEffect(() => {
    if (isLooking && !loadingMore && !error) more?.()
  })
  const content = message?.shared
  const card = useMemo(() => content && cardOf({ content }), [content])
  const parent = `/messages/${chat}#${id}`
  const { run } = useWrite(chats['chats.set-position'], { background: true })
  const isAway = useIsAway()
  const stored = useSnapshot('chat position', chats['chats.position'], { chat, message: id }, { enabled: !isAway })
  const position = stored.data?.position
  // Reading does not depend on the position, so failures are not shown.
  const store = useCallback<StorePlace>((place) => void run({ chat, message: id, ...place }), [run, chat, id])
  const isSlow = useSlow(stored.isLoading)
  if (!content || (stored.isLoading && !isSlow))
    return (
      <SocialPage back={<Back to={parent} />}>
        <h1 className="visually-hidden">{text('reader')}</h1>
        {isLooking || content ? <Pending error={error} /> : <Empty title={text('chat.erased')}>{null}</Empty>}
      </SocialPage>
    )
  return (
    <SharedReader
      id={id}
      content={content}
      length={card?.length}
      highlight={card?.highlight}
      asker={message.own ? text('reader.you') : message.from.name}
      parent={parent}
      kept={position ? { ...position, total: 0 } : positionOf({ shared: id, units: [] })}
      store={isAway ? undefined : store}
      file={() => null}
      byline={
        <div className={css.post} data-whole>
          <Entry author={message.from} facts={<TimeAgo time={message.time} />}>
            {message.text && <p dir="auto">{message.text}</p>}
          </Entry>
        </div>
      }
    />
  )
}
