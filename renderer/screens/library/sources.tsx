/** When each source last brought something. */
import { useIntl } from 'react-intl'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { sourceName } from '../../components/format/source-name.ts'
import { useSources } from '../../queries/library/sources.ts'
import css from './sources.module.css'

const minute = 60_000

export function Sources() {
  const text = useText()
  const intl = useIntl()
  const now = useNow(minute)
  const items = useSources().data?.items ?? []
  if (items.length === 0) return null
  return (
    <section>
      <h2>{text('library.sources')}</h2>
      <dl className={css.sources}>
        {items.map(({ source, last }) => (
          <div key={source}>
            <dt>{sourceName(source, text)}</dt>
            <dd>{text('library.sources.last', { when: formatWhen(last, now, intl) })}</dd>
          </div>
        ))}
      </dl>
    </section>
  )
}
