import { useIntl } from 'react-intl'
import type { MessageId } from '../../messages/shape.ts'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { type Text, useText } from './language.tsx'

/**
 * `useText` for a screen that says where the library is. On someone's server, `imports.hosted.lead` replaces `imports.lead`, which
 * calls the node “this computer”. `useText` itself has the wording for a phone that is paired with a home server.
 */
export function usePlaceText(): Text {
  const text = useText()
  const { messages } = useIntl()
  const isHosted = useIsHostedUser()
  return (id, values) => {
    const hosted = id.replace('.', '.hosted.') as MessageId
    return text(isHosted && hosted in messages ? hosted : id, values)
  }
}
