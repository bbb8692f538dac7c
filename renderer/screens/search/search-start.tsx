import { History } from 'lucide-react'
import { useText } from '../../app/language/language.tsx'
import { narrowWindow } from '../../app/shell/sidebar-context.ts'
import { useMedia } from '../../components/hooks/use-media.ts'
import { Row } from '../../components/row.tsx'
import { recentSearches } from './recent.ts'
import SavedLinks from './saved/saved-links.tsx'
import css from './search.module.css'

const examples = ['words', 'phrase', 'begun', 'without', 'either', 'tag'] as const

/** Recent searches and syntax help, shown while the query is empty. */
export function SearchStart({ choose }: { choose: (words: string) => void }) {
  const text = useText()
  // A wider window lists the saved searches in its sidebar.
  const isNarrow = useMedia(narrowWindow)
  const recent = recentSearches()
  return (
    <div className={css.column}>
      {isNarrow && <SavedLinks />}
      {recent.length > 0 && (
        <section className={css.recent}>
          <h2>{text('search.recent')}</h2>
          <ul className={css.list}>
            {recent.map((words) => (
              <li key={words}>
                <Row
                  as="button"
                  className={css.hit}
                  icon={<History size={16} aria-hidden />}
                  name={words}
                  onClick={() => choose(words)}
                />
              </li>
            ))}
          </ul>
          <p>{text('search.recent.text')}</p>
        </section>
      )}
      <section className={css.how}>
        <h2>{text('search.how')}</h2>
        <dl>
          {examples.map((example) => (
            <div key={example}>
              <dt>
                <code>{text(`search.how.${example}.example`)}</code>
              </dt>
              <dd>{text(`search.how.${example}`)}</dd>
            </div>
          ))}
        </dl>
        <p>{text('search.how.typos')}</p>
      </section>
    </div>
  )
}
