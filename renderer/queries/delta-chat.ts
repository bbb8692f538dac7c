import { useIntl } from 'react-intl'
import { deltaChat } from '../../node-core/contract/api/social/delta-chat.ts'
import { fileLanguages } from '../../node-core/contract/social/share-file.ts'
import { useRead } from './api.ts'

export const useDeltaChat = (enabled = true) => useRead(deltaChat['delta-chat.status'], {}, { enabled }).data

/** The options with which an invite also makes a link for a phone. */
export function usePhoneLink() {
  const { locale } = useIntl()
  return { phone: true, language: fileLanguages.find((one) => locale.startsWith(one)) }
}
