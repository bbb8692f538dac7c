import { useIntl } from 'react-intl'
import { namesByReach, type Reader } from '../../../node-core/contract/library/readers.ts'
import { useText } from '../../app/language/language.tsx'

/** Says which assistants and tokens can read what. */
export function WhoReads({ readers }: { readers: readonly Reader[] }) {
  const text = useText()
  const intl = useIntl()
  return namesByReach(readers).map(([reach, names]) => (
    <p key={reach}>{text(`readers.who.${reach}`, { names: intl.formatList(names) })}</p>
  ))
}
