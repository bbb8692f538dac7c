/** Searches one circle's posts and replies. `children` show while nothing is typed. */
import { type ReactNode, useRef, useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { useThrottled } from '../../components/hooks/use-throttled.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import css from '../../components/social/social.module.css'
import { maxQueryLength, useHits } from '../../queries/library/search.ts'
import { SocialResults } from '../search/social-results.tsx'

export function CircleSearch({ circle, children }: { circle: string; children: ReactNode }) {
  const text = useText()
  const [words, setWords] = useState('')
  const field = useRef<HTMLInputElement>(null)
  const q = useThrottled(words, 200)
  const { data, error, hasNextPage, fetchNextPage } = useHits({ q, in: 'posts', circle: [circle], nearest: true }, 20)
  const [first] = data?.pages ?? []
  const hits = data?.pages.flatMap(({ items }) => items) ?? []
  const { exact, nearest } = Object.groupBy(hits, (hit) => (hit.nearest ? 'nearest' : 'exact'))
  const isSearching = words.trim() !== ''
  return (
    <>
      <input
        ref={field}
        type="search"
        className={fields.field}
        dir="auto"
        aria-label={text('updates.search')}
        placeholder={text('updates.search')}
        maxLength={maxQueryLength}
        value={words}
        onChange={({ target }) => setWords(target.value)}
      />
      {isSearching ? (
        <>
          {error && <ErrorNotice error={error} />}
          <p className={css.soft} role="status">
            {first && (first.nearest ? text('updates.search.nearest') : text('updates.search.count', { count: first.total }))}
          </p>
          {exact && <SocialResults hits={exact} opened={() => {}} leave={() => field.current?.focus()} />}
          {exact && nearest && <h2 className={css.soft}>{text('search.nearest.heading')}</h2>}
          {nearest && <SocialResults hits={nearest} opened={() => {}} leave={() => field.current?.focus()} />}
          {hasNextPage && <Button onClick={() => void fetchNextPage()}>{text('social.more')}</Button>}
        </>
      ) : (
        children
      )}
    </>
  )
}
