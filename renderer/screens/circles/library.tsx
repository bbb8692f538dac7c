/** A circle's conversations, by topic, person, assistant and what was made. The filters and the order also apply to a search. */
import type { ReactNode } from 'react'
import { NEAREST_AFTER_EXACT } from '../../../node-core/contract/api/library/search.ts'
import { type FeedItem, feed } from '../../../node-core/contract/api/social/feed.ts'
import type { Input } from '../../../node-core/contract/method.ts'
import { useEntryState } from '../../app/entry-state.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { Select } from '../../components/forms/fields.tsx'
import { useThrottled } from '../../components/hooks/use-throttled.ts'
import { Pending } from '../../components/social/controls.tsx'
import social from '../../components/social/social.module.css'
import { type Hit, maxQueryLength, useHits } from '../../queries/library/search.ts'
import { usePages, useRead } from '../../queries/social.ts'
import css from './library.module.css'
import { LibraryRow } from './library-row.tsx'

type Query = Omit<Input<(typeof feed)['feed.library']>, 'limit'>
type Option = readonly [value: string, name: string]

/** A search that is filtered or sorted needs more than its best hits. */
const hitLimits = { plain: 30, refined: 200 }
/** Fewer posts than this fit on the screen, and need no filters. */
const MIN_FILTERED = 6
/** Hits below this part of the best score are listed apart, so that likes do not lift a passing mention above an answer. */
const CLOSE_MATCH = 0.7

/** `stream` takes the place of the list while nothing is typed. */
export function CircleLibrary({ circle, empty, stream }: { circle: string; empty: ReactNode; stream: ReactNode }) {
  const text = useText()
  const [words, setWords] = useEntryState('library words', '')
  const [chosen, choose] = useEntryState<Omit<Query, 'circle'>>('library filters', {})
  const q = useThrottled(words, 200).trim()
  const isList = !stream || q !== ''
  const {
    total,
    topics = [],
    people = [],
    assistants = [],
    made = [],
  } = useRead(feed['feed.topics'], { circle }, { enabled: isList }).data ?? {}
  const select = (field: 'tag' | 'person' | 'assistant' | 'made' | 'order', first: string, options: Option[]) => (
    <Select
      label=""
      aria-label={text(`circles.by.${field}`)}
      value={chosen[field] ?? ''}
      options={[['', first], ...options]}
      onChange={({ target }) => choose({ ...chosen, [field]: target.value || undefined })}
    />
  )
  const hasEnough = (total ?? 0) >= MIN_FILTERED
  /** A filter is offered if one of its values would leave out a post. */
  const filter = <T extends { count: number }>(
    field: 'tag' | 'person' | 'assistant' | 'made',
    values: readonly T[],
    optionOf: (value: T) => Option,
  ) =>
    (chosen[field] !== undefined || (hasEnough && values.some(({ count }) => count !== total))) &&
    select(field, text(`circles.all.${field}`), values.map(optionOf))
  const query = { ...chosen, circle }
  const newest: Option[] = q ? [['newest', text('circles.order.newest')]] : []
  const filters = (
    <>
      {filter('tag', topics, ({ name, count }) => [name, `#${name} (${count})`])}
      {filter('person', people, ({ person, count }) => [person.id, `${person.name} (${count})`])}
      {filter('assistant', assistants, ({ name, count }) => [name, `${name} (${count})`])}
      {filter('made', made, ({ name, count }) => [name, `${text(`library.made.${name}`)} (${count})`])}
      {(hasEnough || q !== '' || chosen.order) &&
        select('order', text(q ? 'circles.order.rank' : 'circles.order.newest'), [
          ...newest,
          ['likes', text('circles.order.likes')],
        ])}
    </>
  )
  return (
    <>
      <div className={css.filters}>
        <input
          type="search"
          className={fields.field}
          dir="auto"
          aria-label={text('updates.search')}
          placeholder={text('updates.search')}
          maxLength={maxQueryLength}
          value={words}
          onChange={({ target }) => setWords(target.value)}
        />
        {isList && filters}
      </div>
      {q ? (
        <Found q={q} query={query} limit={hitLimits[Object.values(chosen).some(Boolean) ? 'refined' : 'plain']} />
      ) : (
        stream || (total === 0 ? empty : <Rows query={query} />)
      )}
    </>
  )
}

function Found({ q, query, limit }: { q: string; query: Query; limit: number }) {
  const text = useText()
  const { data, error, hasNextPage, fetchNextPage } = useHits({ q, in: 'posts', circle: [query.circle], nearest: true }, limit)
  if (!data?.pages.length) return <Pending error={error} />
  const hits = data.pages.flatMap(({ items }) => items).slice(0, hitLimits.refined)
  const bestOfEach = hits.filter((hit) => hit === hits.find(({ social }) => social?.post === hit.social?.post))
  const { exact, nearest } = Object.groupBy(bestOfEach, (hit) => (hit.nearest ? 'nearest' : 'exact'))
  return (
    <>
      {data.pages[0]?.indexing && <p className={social.soft}>{text('search.indexing')}</p>}
      {exact ? (
        <Rows query={query} hits={exact} />
      ) : (
        <p className={social.soft} role="status">
          {nearest ? text('updates.search.nearest') : text('updates.search.count', { count: 0 })}
        </p>
      )}
      {exact && nearest && <h2 className={social.soft}>{text('search.nearest.heading')}</h2>}
      {/* Sorting all of them by likes would put popular posts first that share only a word with the question. */}
      {nearest && <Rows query={query} hits={nearest.slice(0, NEAREST_AFTER_EXACT)} />}
      {hasNextPage &&
        !nearest &&
        (hits.length < hitLimits.refined ? (
          <Button onClick={() => void fetchNextPage()}>{text('social.more')}</Button>
        ) : (
          <p className={social.soft}>{text('circles.search.limit', { count: hits.length })}</p>
        ))}
    </>
  )
}

function Rows({ query, hits }: { query: Query; hits?: Hit[] }) {
  const text = useText()
  const found = hits && { posts: hits.flatMap((hit) => hit.social?.post ?? []), limit: hits.length }
  const { items, error, more } = usePages(feed['feed.library'], { ...query, ...found }, { keepPrevious: true })
  if (!items) return <Pending error={error} />
  if (items.length === 0 && !more)
    return (
      <p className={social.soft} role="status">
        {text('circles.library.none')}
      </p>
    )
  const hitOf = ({ id }: FeedItem): Hit | undefined => hits?.find((hit) => hit.social?.post === id)
  const scoreOf = (post: FeedItem): number => hitOf(post)?.score ?? 0
  const minScore = query.order === 'likes' ? CLOSE_MATCH * Math.max(...items.map(scoreOf)) : -Infinity
  const { close, weaker } = Object.groupBy(items, (post) => (scoreOf(post) < minScore ? 'weaker' : 'close'))
  const rows = (posts: FeedItem[]) => (
    <div className={css.rows}>
      {posts.map((post) => (
        <LibraryRow key={post.id} post={post} hit={hitOf(post)} />
      ))}
    </div>
  )
  return (
    <>
      {close && rows(close)}
      {weaker && <h2 className={social.soft}>{text('circles.search.weaker')}</h2>}
      {weaker && rows(weaker)}
      {more && <Button onClick={more}>{text('social.more')}</Button>}
    </>
  )
}
