/** Mailboxes on chatmail relays. See docs/reference/mail.md. */

export { cipherTextIn, composeMail, MAX_MAIL_BYTES, packItems, unpackItems, withSender } from './format.ts'
export type { ComputerMail, Mail } from './mail.ts'
export { NAME_LENGTH, PASSWORD_LENGTH } from './provision.ts'
