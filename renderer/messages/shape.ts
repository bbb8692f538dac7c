/** The keys that every catalogue must have: those of the English one. `tests/meta/messages.test.ts` checks the others. */
import type en from './en/index.ts'

export type MessageId = keyof typeof en
export type Messages = Readonly<Record<MessageId, string>>
