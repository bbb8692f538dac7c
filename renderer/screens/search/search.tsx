import { ListChecks } from 'lucide-react'
import { useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { useNow } from '../../app/clock.tsx'
import { pageEntry, useEntryState } from '../../app/entry-state.ts'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { Button } from '../../components/button.tsx'
import { DamageNotice } from '../../components/damage-notice.tsx'
import { FilterButton } from '../../components/filters/filter-button.tsx'
import { FilterChips } from '../../components/filters/filter-chips.tsx'
import { countFilters, filterInput, searchDefaults } from '../../components/filters/filters.ts'
import { SearchField } from '../../components/forms/search-field.tsx'
import { useRested } from '../../components/hooks/use-rested.ts'
import { useThrottled } from '../../components/hooks/use-throttled.ts'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { dropSecondClick } from '../../components/second-click.ts'
import type { Part } from '../../components/social/parts/parts.ts'
import { ModelInstallation } from '../../components/social/sharing/model-installation.tsx'
import { useByMeaning } from '../../queries/library/meaning.ts'
import { byConversation, hitsPerPage, maxQueryLength, useHits, useWarmUpSearch } from '../../queries/library/search.ts'
import { openFrom } from '../library/list-origin.ts'
import { CopyLimits } from './copy-limits.tsx'
import { Corrections } from './corrections.tsx'
import { MeaningStatus } from './meaning-status.tsx'
import { NoHits } from './no-hits.tsx'
import { rememberSearch } from './recent.ts'
import { Results, type ResultsHandle } from './results.tsx'
import { SaveButton } from './saved/save-button.tsx'
import css from './search.module.css'
import { SearchStart } from './search-start.tsx'
import { SocialResults } from './social-results.tsx'
import { useSearchWords } from './use-search-words.ts'

const SearchSelection = lazyComponent(() => import('./search-selection.tsx')).Part

/** Search throttle in milliseconds. */
const throttleMs = 50
/** Larger totals are shown as estimates. */
const maxExactCount = 200
const hour = 3_600_000
const scopes = ['all', 'library', 'posts', 'messages', 'people'] as const
/** Posts, messages and people shown above the library's results, until the user asks for more. */
const socialPreview = 3

/** The search screen. */
export default function Search() {
  const text = useText()
  const intl = useIntl()
  const now = useNow(hour)
  const { words, setWords, filters, setFilters, name, source } = useSearchWords()
  const [order, setOrder] = useEntryState<'rank' | 'newest'>('order', 'rank')
  const [scope, setScope] = useEntryState<(typeof scopes)[number]>('scope', 'all')
  const [expandedFor, setExpandedFor] = useEntryState('expanded', '')
  // Undefined while nothing is being selected. The selection outlasts a query, so that several searches can add to it.
  const [parts, setParts] = useEntryState<readonly Part[] | undefined>('parts', undefined)
  const selection = parts && { parts, change: setParts }
  const [startsWithAll, setStartsWithAll] = useState(false)
  function setSelecting(on: boolean, withAll = false): void {
    setParts(on ? [] : undefined)
    setStartsWithAll(withAll)
  }
  const screen = useRef<HTMLDivElement>(null)
  const field = useRef<HTMLInputElement>(null)
  const results = useRef<ResultsHandle>(null)

  const warmUp = useWarmUpSearch()
  // Focus the input, unless returning to an earlier search.
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs only on mount.
  useEffect(() => {
    if (words === '' && !location.search) field.current?.focus({ preventScroll: true })
    return () => rememberSearch(latest.current)
  }, [])
  const latest = useRef(words)
  latest.current = words

  const asked = useThrottled(words.trim(), throttleMs)
  const input = useMemo(
    () => ({ ...filterInput(filters, now), ...(filters.role.length > 0 && { role: [...filters.role] }) }),
    [filters, now],
  )
  const inLibrary = scope === 'all' || scope === 'library'
  // Filters, tags and `in:title` describe conversations, so they limit a search of everything to the library.
  const inSocial =
    !/(^|\s)(-?tag:\S|in:title\b)/i.test(asked) &&
    (!inLibrary || (scope === 'all' && countFilters(filters, searchDefaults) === 0 && !name))
  const ofLibrary = {
    q: inLibrary ? asked : '',
    order,
    ...byConversation,
    ...(name && { nearest: false, prefix: false }),
    ...input,
  }
  const hits = useHits(ofLibrary, hitsPerPage)
  // A keystroke runs one search. Beside the library's, that of posts and people waits for a pause.
  const rested = useRested(asked)
  const socialWords = inLibrary ? rested : asked
  const others = useHits({ q: inSocial ? socialWords : '', order, in: inLibrary ? 'social' : scope }, hitsPerPage)
  const isSocialDue = inSocial && socialWords !== asked
  const posts = useMemo(() => others.data?.pages.flatMap(({ items }) => items.filter((hit) => hit.social)) ?? [], [others.data])
  const byWords = useMemo(() => hits.data?.pages.flatMap(({ items }) => items) ?? [], [hits.data])
  const everywhere = inLibrary ? { ...ofLibrary, ...(inSocial && { in: 'all' as const }) } : { q: asked, order, in: scope }
  const meaning = useByMeaning(
    name && inLibrary ? { q: '' } : everywhere,
    rested === asked,
    inLibrary ? byWords : posts,
    hitsPerPage,
  )
  const listed = useMemo(() => [...meaning.first, ...meaning.rest], [meaning.first, meaning.rest])
  const [found, social] = inLibrary ? [listed, posts] : [byWords, listed]
  const lacksWords = hits.data && !hits.isPlaceholderData && posts.length === 0 && byWords.every(({ nearest }) => nearest)
  const total = (hits.data?.pages[0]?.total ?? 0) + (posts.length > 0 ? (others.data?.pages[0]?.total ?? 0) : 0)
  const error = inLibrary ? hits.error : others.error
  const asking = asked !== '' && words.trim() !== ''
  const canSelect = asking && inLibrary && found.length > 0
  const { fetchNextPage, hasNextPage, isFetchingNextPage } = hits
  const more = useCallback(() => {
    if (!isFetchingNextPage) void fetchNextPage()
  }, [isFetchingNextPage, fetchNextPage])

  const socialLinks = () => [...(screen.current?.querySelectorAll<HTMLElement>('[data-social] a') ?? [])]
  const folded = found.length > 0 && expandedFor !== asked && social.length > socialPreview
  const socialResults = social.length > 0 && (
    <>
      <SocialResults
        hits={folded ? social.slice(0, socialPreview) : social}
        opened={() => rememberSearch(words)}
        leave={(direction) => (direction === 'up' ? field.current?.focus() : results.current?.enter())}
      />
      {(folded || others.hasNextPage) && (
        <button
          type="button"
          className={css.expand}
          onClick={() => (folded ? setExpandedFor(asked) : void others.fetchNextPage())}
        >
          {text(inLibrary ? 'search.social.more' : 'social.more')}
        </button>
      )}
    </>
  )

  return (
    // Names the query that the visible results belong to. Unset while they are stale.
    <div
      ref={screen}
      className={css.search}
      data-full-height
      data-results-for={asking && hits.data && !hits.isPlaceholderData ? asked : undefined}
    >
      <header className={css.head}>
        <h1 className="visually-hidden">{text('app.search')}</h1>
        <SearchField
          ref={field}
          large
          label={text('search.field')}
          value={words}
          maxLength={maxQueryLength}
          enterKeyHint="search"
          change={setWords}
          onFocus={warmUp}
          onKeyDown={(event) => {
            if (event.nativeEvent.isComposing) return
            if (event.key === 'ArrowDown' || event.key === 'Enter') {
              event.preventDefault()
              rememberSearch(words)
              const [first] = socialLinks()
              if (first) first.focus()
              else results.current?.enter()
            } else if (event.key === 'Escape' && words !== '') {
              event.preventDefault()
              rememberSearch(words)
              setWords('')
            }
          }}
        />
        <div className={css.scopes}>
          <div className={css.order} role="radiogroup" aria-label={text('search.in')}>
            {scopes.map((one) => (
              <label key={one}>
                <input type="radio" name="scope" checked={scope === one} onChange={() => setScope(one)} />
                <span>{text(`search.in.${one}`)}</span>
              </label>
            ))}
          </div>
        </div>
        <div className={css.tools}>
          <p className={css.total} role="status">
            {asking &&
              hits.data &&
              !hits.isPlaceholderData &&
              total > 0 &&
              text(
                hits.data.pages[0]?.nearest && social.length === 0
                  ? 'search.nearest'
                  : total > maxExactCount
                    ? 'search.about'
                    : 'search.total',
                {
                  count: total > maxExactCount ? Number(total.toPrecision(2)) : total,
                },
              )}
          </p>
          {asking && (
            <div className={css.order} role="radiogroup" aria-label={text('search.order')}>
              {(['rank', 'newest'] as const).map((one) => (
                <label key={one}>
                  <input type="radio" name="order" checked={order === one} onChange={() => setOrder(one)} />
                  <span>{text(`search.order.${one}`)}</span>
                </label>
              ))}
            </div>
          )}
          {!parts && canSelect && (
            <Button kind="quiet" onClickCapture={dropSecondClick} onClick={() => setSelecting(true, true)}>
              {text('library.bulk.all')}
            </Button>
          )}
          {(parts || canSelect) && (
            <Button kind="quiet" aria-pressed={parts !== undefined} onClick={() => setSelecting(!parts)}>
              <ListChecks size={16} aria-hidden />
              {text('library.bulk.select')}
            </Button>
          )}
          {asking && inLibrary && <SaveButton q={asked} filters={filters} name={name} />}
          {inLibrary && (
            <FilterButton
              label={text('library.filter')}
              filters={filters}
              defaults={searchDefaults}
              change={setFilters}
              messages
            />
          )}
        </div>
        {inLibrary && <FilterChips filters={filters} defaults={searchDefaults} change={setFilters} />}
        {asking && <Corrections hits={hits.data?.pages[0]?.items ?? []} />}
        {asking && <CopyLimits className={css.foot} />}
        {others.data?.pages[0]?.indexing && <p className={css.foot}>{text('search.indexing')}</p>}
      </header>
      {!asking && source?.isLoading && <Loading />}
      {!asking && source?.error && (
        <div className={css.column}>
          <ErrorNotice error={source.error} again={() => void source.refetch()} />
        </div>
      )}
      {!asking && !source?.isLoading && !source?.error && (
        <SearchStart
          choose={(chosen) => {
            setWords(chosen)
            field.current?.focus()
          }}
        />
      )}
      {asking && (inLibrary ? hits : others).isLoading && <Loading />}
      {asking && error && (
        <div className={css.column}>
          <ErrorNotice error={error} again={() => void (inLibrary ? hits : others).refetch()} />
        </div>
      )}
      {asking && found.length === 0 && socialResults && (
        <div className={css.results}>
          <div className={css.column}>{socialResults}</div>
        </div>
      )}
      {asking &&
        !error &&
        hits.data &&
        !others.isPending &&
        !isSocialDue &&
        !meaning.isPending &&
        found.length + social.length === 0 && (
          <NoHits
            words={asked}
            stale={hits.isPlaceholderData}
            filters={inLibrary ? countFilters(filters, searchDefaults) : 0}
            clear={() => setFilters(searchDefaults)}
          />
        )}
      {asking && !hits.error && found.length > 0 && (
        <Results
          ref={results}
          hits={found}
          input={ofLibrary}
          nearest={hits.data?.pages[0]?.nearest === true}
          more={hasNextPage && !meaning.isPending ? more : undefined}
          loading={isFetchingNextPage}
          opened={() => {
            rememberSearch(words)
            openFrom({ kind: 'search', input: ofLibrary, entry: pageEntry() })
          }}
          leave={() => (socialLinks().at(-1) ?? field.current)?.focus()}
          before={socialResults}
          selection={selection}
        />
      )}
      {asking &&
        meaning.model &&
        (meaning.model.state === 'installing' || (meaning.model.offered && inLibrary && lacksWords)) && (
          <div className={css.head}>
            <Notice kind="note">
              <ModelInstallation model={meaning.model} isOffer />
            </Notice>
          </div>
        )}
      {asking && (
        <p className={css.meaning}>
          <DamageNotice />
          <MeaningStatus meaning={meaning} />
          {meaning.again && (
            <button type="button" className={css.expand} onClick={meaning.again}>
              {text('search.meaning.again')}
            </button>
          )}
        </p>
      )}
      {selection && (
        <div className={`${css.column} ${css.selection}`}>
          <SearchSelection
            selection={selection}
            q={inLibrary && asking ? asked : ''}
            filters={input}
            hits={found}
            startsWithAll={startsWithAll}
            done={() => setSelecting(false)}
          />
        </div>
      )}
      <span className="visually-hidden" role="status">
        {asking &&
        hits.data &&
        total + listed.length === 0 &&
        !meaning.isPending &&
        !hits.isFetching &&
        !others.isFetching &&
        !isSocialDue
          ? intl.formatMessage({ id: 'search.none' })
          : ''}
      </span>
    </div>
  )
}
