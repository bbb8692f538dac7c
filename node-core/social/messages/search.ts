/** Makes the messages of accepted chats searchable. */

import { textOf } from '../../contract/social/post.ts'
import type { SearchSource } from '../search/index.ts'
import { chatRecords, isGroup, isListed, messageRecords, othersIn, type StoredMessage } from './collections.ts'
import type { MessagesDeps } from './deps.ts'

export const messageSearchSource = ({ context: { records }, people }: MessagesDeps): SearchSource<StoredMessage> => ({
  kind: 'chat',
  collection: messageRecords,
  document(_, { value: message }) {
    const { id, time, text, shared, files, event } = message
    const parts = [text, shared && textOf(shared), ...files.map(({ name }) => name)]
    return event || !isListed(message) ? undefined : { id, time, text: parts.filter(Boolean).join('\n') }
  },
  async view(account, id) {
    const message = await records(account).get(messageRecords, id)
    const chat = message && (await records(account).get(chatRecords, message.chat))
    if (!message || !chat) return undefined
    const title = isGroup(chat) ? chat.name : (await people.person(account, othersIn(chat, account)[0] ?? account)).name
    return { id, chat: chat.id, title, person: await people.person(account, message.from) }
  },
})
