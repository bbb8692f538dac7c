/** Mailboxes on chatmail relays. See docs/reference/mail.md. */
export type { Mail } from './mail.ts'
