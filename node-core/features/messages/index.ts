/** Direct and group messages on MLS. See docs/messages.md. */
export { createMessages } from './messages.ts'
