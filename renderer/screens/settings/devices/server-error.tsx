import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { UPDATE_SERVER } from '../../../../node-core/contract/home-server.ts'
import { useText } from '../../../app/language/language.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'

/** The usual texts of `peer-unreachable` and `conflict` speak of a friend and of an edit. */
export function ServerError({ error }: { error: unknown }) {
  const text = useText()
  const needsUpdate = isVivimError(error, 'conflict') && error.detail === UPDATE_SERVER
  const isUnreachable = isVivimError(error, 'peer-unreachable')
  return (
    <ErrorNotice error={error} words={needsUpdate ? text('server.needs-update') : isUnreachable && text('server.unreachable')} />
  )
}
