/** Encrypted direct and group chats. */
export type { ChatSteps } from './catch-up.ts'
export { messageRecords } from './collections.ts'
export { phoneBodyOf, phoneChatMessage, phoneMessageId } from './phone-chats.ts'
export type { ChatMessages } from './types.ts'
