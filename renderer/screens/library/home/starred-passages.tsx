import { Star } from 'lucide-react'
import { useState } from 'react'
import { Link } from 'wouter'
import { stars } from '../../../../node-core/contract/api/library/bookmarks.ts'
import { unitPattern } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { usePages } from '../../../queries/api.ts'
import { readableSnippet } from '../../search/readable-snippet.ts'
import css from './home.module.css'
import { Section, TitleOf } from './section.tsx'

export const useStarredPassages = (limit: number) => usePages(stars['stars.list'], { limit })

/** Starred answers and passages, each linked to its place. */
export function StarredPassages({ first }: { first: number }) {
  const text = useText()
  // Each excerpt opens a conversation, so the home loads only those that it shows.
  const [isExpanded, setExpanded] = useState(false)
  const start = useStarredPassages(first)
  const pages = useStarredPassages(isExpanded ? 50 : first)
  const items = pages.items ?? start.items
  const more = isExpanded ? pages.more : start.more && (() => setExpanded(true))
  return (
    <Section title={text('library.home.starred')} first={first} layout="passages" more={more}>
      {items?.map((one) => (
        <Link
          key={one.target}
          href={`/c/${one.conversation}?starred&unit=${one.target}${unitPattern.test(one.target) ? '' : '-0'}`}
        >
          <span className={css.excerpt} dir="auto">
            {readableSnippet({ text: one.text, marks: [] }, text('places.formula')).text}
          </span>
          <small>
            <Star size={12} fill="currentColor" aria-hidden />
            <span className={css.title} dir="auto">
              <TitleOf {...one} />
            </span>
          </small>
        </Link>
      ))}
    </Section>
  )
}
