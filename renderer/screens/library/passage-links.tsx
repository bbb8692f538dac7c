import { TextQuote } from 'lucide-react'
import { useText } from '../../app/language/language.tsx'
import type { Filters } from '../../components/filters/filters.ts'
import { Row } from '../../components/row.tsx'
import { presetTag } from '../passages/passage-links.ts'
import css from './library.module.css'

/** While the list is filtered by stars or tags, these lead to the passages that have them. */
export function PassageLinks({ filters }: { filters: Filters }) {
  const text = useText()
  const tags = [...(filters.starred ? [''] : []), ...filters.tag]
  if (tags.length === 0) return null
  return (
    <div className={css.passages}>
      {tags.map((tag) => (
        <Row
          key={tag}
          href="/passages"
          onClick={() => presetTag(tag)}
          icon={<TextQuote size={16} aria-hidden />}
          name={tag ? text('library.passages.tagged', { tag }) : text('library.home.starred')}
        />
      ))}
    </div>
  )
}
