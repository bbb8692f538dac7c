import { use } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ThreadPagingContext } from '../../queries/thread.ts'
import css from './discussion.module.css'

export function MoreReplies({ pressed }: { pressed(): void }) {
  const text = useText()
  const paging = use(ThreadPagingContext)
  function showMore(): void {
    pressed()
    paging?.more()
  }
  return (
    <div className={css.more}>
      <Button aria-busy={paging?.isFetching} onClick={showMore}>
        {text('social.thread.more')}
      </Button>
    </div>
  )
}
