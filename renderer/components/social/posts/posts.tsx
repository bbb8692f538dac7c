/** An endless list of posts. Pages far from the viewport are only a height, so memory stays level. */
import { ArrowUp } from 'lucide-react'
import { Fragment, type ReactNode, useCallback, useEffect, useLayoutEffect, useRef, useState } from 'react'
import type { FeedItem } from '../../../../node-core/contract/api/social/feed.ts'
import { useNow } from '../../../app/clock.tsx'
import { entryKey } from '../../../app/entry-state.ts'
import { useText } from '../../../app/language/language.tsx'
import { recentMap } from '../../../app/recent-map.ts'
import { type FeedFilter, type FeedPage, useFeedPage } from '../../../queries/feed.ts'
import { Button } from '../../button.tsx'
import { useWindowKey } from '../../hooks/use-window-key.ts'
import { Loading } from '../../loading.tsx'
import { ErrorNotice } from '../../notice.tsx'
import social from '../social.module.css'
import css from './post.module.css'
import { PostCard } from './post-card.tsx'

interface Visit {
  readonly id: number
  readonly tag: string | undefined
  readonly pages: readonly [FeedPage, ...FeedPage[]]
}

/** By history entry, so that Back returns to the same place. */
const visits = recentMap<{ visit: Visit; top: number }>(20)
let lastVisit = 0
const newVisit = (tag?: string): Visit => ({ id: ++lastVisit, tag, pages: [{ cursor: undefined }] })
const scroller = (): HTMLElement | null => document.getElementById('main')
const visitKey = (name: string): string => `${entryKey()} ${name}`

/** How far a list is scrolled, in pixels. During the first render after Back, the scroller still has the previous screen's position. */
export const scrolledBy = (filter: FeedFilter): number =>
  visits.get(visitKey(JSON.stringify(filter)))?.top ?? scroller()?.scrollTop ?? 0

export interface News {
  /** Shown first, and left out of the pages. */
  posts: readonly FeedItem[]
  /** Whether a post of the first page joins them, because it came during this visit or the user wrote it. */
  isNew(post: FeedItem): boolean
  /** More posts are new than were loaded, so the pages do not start with earlier ones. */
  isPartial: boolean
}

interface Props {
  filter: FeedFilter
  empty: ReactNode
  news?: News
  /** A line below this post marks where the user stopped. */
  oldestUnread?: string | undefined
  /** Earlier posts are arriving. Pages keep their posts, so the list starts again afterwards. */
  isFilling?: boolean
}

export function Posts({ filter: given, empty, news: allNews, oldestUnread, isFilling }: Props) {
  const text = useText()
  const name = JSON.stringify(given)
  const [before] = useState(() => visits.get(visitKey(name)))
  const [visit, setVisit] = useState(() => before?.visit ?? newVisit())
  const { tag, pages } = visit
  const filter = { ...given, tag }
  const { data: head } = useFeedPage(filter, visit.id, pages[0])
  const listed = (!tag && allNews?.posts) || []
  const joined = head?.items.filter((post) => allNews?.isNew(post) && !listed.some(({ id }) => id === post.id)) ?? []
  const isOlder = ({ own, published }: FeedItem): boolean =>
    own && listed.some((one) => Math.max(one.published, one.lastReply?.published ?? 0) > published)
  const news = listed.length > 0 ? [...joined.filter((post) => !isOlder(post)), ...listed, ...joined.filter(isOlder)] : []
  const isNews = ({ id }: FeedItem): boolean => news.some((one) => one.id === id)
  const list = useRef<HTMLDivElement>(null)
  /** Moves the focus to the next or previous post. Without one in focus, it starts at the first that is in view. */
  const move = (by: number) => (): void => {
    const cards = [...(list.current?.querySelectorAll<HTMLElement>('article[data-post]') ?? [])]
    const at = cards.findIndex((card) => card.contains(document.activeElement))
    const top = scroller()?.getBoundingClientRect().top ?? 0
    const card = at < 0 ? cards.find((one) => one.getBoundingClientRect().top >= top) : cards[at + by]
    card?.focus({ preventScroll: true })
    card?.scrollIntoView({ block: 'nearest' })
  }
  useWindowKey('j', move(1))
  useWindowKey('ArrowDown', move(1))
  useWindowKey('k', move(-1))
  useWindowKey('ArrowUp', move(-1))
  const restart = useCallback((next?: string) => {
    setVisit(newVisit(next))
    scroller()?.scrollTo(0, 0)
  }, [])

  useLayoutEffect(() => {
    if (before) scroller()?.scrollTo(0, before.top)
  }, [before])
  useLayoutEffect(() => {
    const main = scroller()
    const remember = () => visits.set(visitKey(name), { visit, top: main?.scrollTop ?? 0 })
    main?.addEventListener('scroll', remember, { passive: true })
    remember()
    return () => main?.removeEventListener('scroll', remember)
  }, [visit, name])

  const fresh = head?.fresh.filter((post) => !isNews(post)).length ?? 0
  // There is no reading position to protect in an empty list, or at the top of a profile or after an own post.
  const showAtOnce =
    fresh > 0 &&
    (head?.items.length === 0 ||
      (head?.fresh.some(({ own }) => own || given.person !== undefined) && scrolledBy(given) < window.innerHeight / 2))
  useEffect(() => {
    if (showAtOnce) restart(tag)
  }, [showAtOnce, restart, tag])
  const wasFilling = useRef(isFilling)
  useEffect(() => {
    if (wasFilling.current && !isFilling) restart(tag)
    wasFilling.current = isFilling
  }, [isFilling, restart, tag])
  const extend = useCallback((last: FeedPage) => {
    setVisit((now) => (last.next && now.pages.at(-1) === last ? { ...now, pages: [...now.pages, { cursor: last.next }] } : now))
  }, [])

  return (
    <div ref={list} tabIndex={-1} className={css.list}>
      <div className={css.news} role="status">
        {fresh > 0 && !showAtOnce && (
          <Button
            kind="primary"
            onClick={() => {
              list.current?.focus({ preventScroll: true })
              restart(tag)
            }}
          >
            <ArrowUp size={16} aria-hidden />
            {text('places.feed.fresh', { count: fresh })}
          </Button>
        )}
      </div>
      {tag && (
        <div className={social.row}>
          <bdi className={social.badge}>#{tag}</bdi>
          <Button kind="quiet" onClick={() => restart()}>
            {text('app.clear')}
          </Button>
        </div>
      )}
      {news.length > 0 && (
        <>
          <h2 className={css.section}>{text('places.feed.new')}</h2>
          {news.map((post) => (
            <PostCard key={post.id} post={post} onTag={restart} />
          ))}
          {!allNews?.isPartial && head?.items.some((post) => !isNews(post)) && (
            <h2 className={css.section} data-earlier>
              {text('places.feed.earlier')}
            </h2>
          )}
        </>
      )}
      {head?.items.length === 0 && !pages[0].next
        ? news.length === 0 && empty
        : pages.map((page) => (
            <Page
              key={`${visit.id} ${page.cursor}`}
              filter={filter}
              visit={visit.id}
              page={page}
              extend={extend}
              isNews={isNews}
              oldestUnread={oldestUnread}
              onTag={restart}
            />
          ))}
    </div>
  )
}

interface PageProps {
  filter: FeedFilter
  visit: number
  page: FeedPage
  extend(last: FeedPage): void
  isNews(post: FeedItem): boolean
  onTag(tag: string): void
  oldestUnread: string | undefined
}

function Page(props: PageProps) {
  const { page } = props
  const box = useRef<HTMLDivElement>(null)
  const [near, setNear] = useState(!page.cursor)
  useEffect(() => {
    const element = box.current
    if (!element) return
    const sight = new IntersectionObserver((entries) => setNear(entries.some((one) => one.isIntersecting)), {
      root: scroller(),
      rootMargin: '150% 0px',
    })
    const size = new ResizeObserver(() => {
      // The list is hidden, and so has no height, while the next screen's code loads.
      if (element.offsetHeight > 0 && element.querySelector('article')) page.height = element.offsetHeight
    })
    sight.observe(element)
    size.observe(element)
    return () => {
      sight.disconnect()
      size.disconnect()
    }
  }, [page])
  return <div ref={box}>{near ? <PagePosts {...props} /> : <div style={{ blockSize: page.height ?? 1 }} />}</div>
}

function PagePosts({ filter, visit, page, extend, isNews, onTag, oldestUnread }: PageProps) {
  const text = useText()
  // The offline cache can outlive a post.
  const now = useNow(60_000)
  const { data, error, refetch } = useFeedPage(filter, visit, page)
  useEffect(() => {
    if (data) extend(page)
  }, [data, extend, page])
  if (data)
    return data.items.map(
      (post) =>
        (post.expires ?? now) >= now &&
        !isNews(post) && (
          <Fragment key={post.id}>
            <PostCard post={post} onTag={onTag} />
            {post.id === oldestUnread && (page.next || post !== data.items.at(-1)) && (
              <h2 className={css.section}>{text('circles.stopped')}</h2>
            )}
          </Fragment>
        ),
    )
  return <div style={{ minBlockSize: page.height }}>{error ? <ErrorNotice error={error} again={refetch} /> : <Loading />}</div>
}
