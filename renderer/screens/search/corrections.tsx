import { useIntl } from 'react-intl'
import { correctionsIn } from '../../../node-core/contract/api/library/search.ts'
import { useText } from '../../app/language/language.tsx'
import type { Hit } from '../../queries/library/search.ts'
import css from './search.module.css'

/** Names the words that were taken for typos. */
export function Corrections({ hits }: { hits: readonly Hit[] }) {
  const text = useText()
  const intl = useIntl()
  return correctionsIn(hits).map(({ typed, found }) => (
    <p key={typed} className={css.corrected}>
      {text('search.corrected', { typed, found: intl.formatList(found) })}
    </p>
  ))
}
