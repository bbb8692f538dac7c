import { Link } from 'wouter'
import { useText } from '../../../app/language/language.tsx'
import { useNews, useRecentlyRead } from '../../../queries/library/bookmarks.ts'
import css from './home.module.css'
import { TitleOf } from './section.tsx'

/** Stands above the list where the home has no room beside it. Its height is fixed, so the list does not move when it loads. */
export function HomeStrip() {
  const text = useText()
  const last = useRecentlyRead().data?.items[0]
  const hasNews = Boolean(useNews().data?.items.length)
  return (
    <div className={css.strip}>
      <Link href="/overview">
        <small data-new={hasNews || undefined}>{text(hasNews ? 'library.home.new.short' : 'library.home.parts')}</small>
        <span className={css.title}>{text('library.home')}</span>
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
