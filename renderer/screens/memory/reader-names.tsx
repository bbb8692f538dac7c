import { useIntl } from 'react-intl'
import type { Reader } from '../../../node-core/contract/library/readers.ts'
import { useText } from '../../app/language/language.tsx'

/** Names the assistants and tokens of this computer. One that is limited to tags or projects is only a possible reader. */
export function ReaderNames({ readers }: { readers: readonly Reader[] }) {
  const text = useText()
  const intl = useIntl()
  return [false, true]
    .flatMap((isLimited) => {
      const names = [...new Set(readers.filter((one) => one.isLimited === isLimited).map(({ name }) => name))]
      return names.length > 0
        ? text(isLimited ? 'memory.readers.maybe' : 'memory.readers', { names: intl.formatList(names) })
        : []
    })
    .join(' ')
}
