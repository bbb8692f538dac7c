import { useIntl } from 'react-intl'
import { type Text, useText } from '../../../app/language/language.tsx'
import type { MessageId } from '../../../messages/shape.ts'
import { useIsHostedUser } from '../../../queries/hosting.ts'

/** For a hosted user, a message in `overview.hosted` replaces the one that calls the node “this computer”. */
export function useOverviewText(): Text {
  const text = useText()
  const { messages } = useIntl()
  const isHosted = useIsHostedUser()
  return (id, values) => {
    const hosted = `overview.hosted.${id.slice('overview.'.length)}` as MessageId
    return text(isHosted && id.startsWith('overview.') && hosted in messages ? hosted : id, values)
  }
}
