/** Mailboxes on chatmail relays. See docs/mail.md. */
export type { Mail } from './mail.ts'
