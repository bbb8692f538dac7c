/** Encrypted direct and group chats. */
export { messageRecords } from './collections.ts'
export { phoneBodyOf, phoneChatMessage, phoneMessageId } from './phone-chats.ts'
export type { ChatMessages } from './types.ts'
