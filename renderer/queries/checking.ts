import { mail } from '../../node-core/contract/api/mail.ts'
import { useRead } from './api.ts'

/** Whether messages may still be waiting in the account's mailboxes. */
export function useIsChecking(enabled = true): boolean {
  const hasMailboxes = useRead(mail['mail.status'], {}, { enabled }).data?.enabled === true
  return useRead(mail['mail.status'], {}, { enabled: enabled && hasMailboxes, watch: true }).data?.checking === true
}
