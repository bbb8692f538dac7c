import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'

/** The usual text of `peer-unreachable` speaks of a friend. */
export function ServerError({ error }: { error: unknown }) {
  const text = useText()
  const isUnreachable = isVivimError(error, 'peer-unreachable')
  return <ErrorNotice error={error} words={isUnreachable && text('server.unreachable')} />
}
