import { Star } from 'lucide-react'
import { Link } from 'wouter'
import { stars } from '../../../../node-core/contract/api/library/bookmarks.ts'
import { useText } from '../../../app/language/language.tsx'
import { usePages } from '../../../queries/api.ts'
import { passageAddress, presetTag } from '../../passages/passage-links.ts'
import { readableSnippet } from '../../search/readable-snippet.ts'
import css from './home.module.css'
import { Section, TitleOf } from './section.tsx'

export const useStarredPassages = (limit: number) => usePages(stars['stars.list'], { limit })

/** The latest starred answers and passages, each linked to its place. */
export function StarredPassages({ first }: { first: number }) {
  const text = useText()
  const { items } = useStarredPassages(first)
  const all = (
    <Link href="/passages" onClick={() => presetTag('')}>
      {text('library.passages.all')}
    </Link>
  )
  return (
    <Section title={text('library.home.starred')} first={first} layout="passages" action={all}>
      {items?.map((one) => (
        <Link key={one.target} href={passageAddress(one.target, true)}>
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
