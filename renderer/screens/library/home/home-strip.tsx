import { Link } from 'wouter'
import { useClock } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import { useNews, useRecentlyRead } from '../../../queries/library/bookmarks.ts'
import { staleSources, useSources } from '../../../queries/library/sources.ts'
import css from './home.module.css'
import { TitleOf } from './section.tsx'

/** Stands above the list where the home has no room beside it. Its height is fixed, so the list does not move when it loads. */
export function HomeStrip() {
  const text = useText()
  const last = useRecentlyRead().data?.items[0]
  const hasNews = Boolean(useNews().data?.items.length)
  const isStale = staleSources(useSources({ fresh: false }).data, useClock()()).some(({ hasFolder }) => !hasFolder)
  return (
    <div className={css.strip}>
      <Link href="/overview">
        <small data-new={hasNews || undefined}>{text(hasNews ? 'library.home.new.short' : 'library.home')}</small>
        <span className={css.title}>{text(isStale ? 'library.home.stale' : 'library.home.parts')}</span>
      </Link>
      {last && (
        <Link href={`/c/${last.conversation}`}>
          <small>{text('library.home.continue')}</small>
          <span className={css.title} dir="auto">
            <TitleOf {...last} />
          </span>
        </Link>
      )}
    </div>
  )
}
