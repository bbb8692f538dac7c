/**
 * Collects the mail that a computer sent before it was revoked here. Its events are stored without effect.
 * Invariant: such mail is accepted only until the mailboxes have been read once, so a thief cannot add to it later, with any date.
 */
import { awaitMailQuery } from '../../log/beyond-cut.ts'
import { createLocks } from '../../util/lock.ts'
import { createArrivingFiles } from './arriving-files.ts'
import type { ComputersContext, ComputersDeps, RevokedMail } from './deps.ts'

export function createRevokedMail(
  { accountOf, blobs, writer }: ComputersContext,
  { delivery, mail, log }: ComputersDeps,
): RevokedMail {
  const exclusive = createLocks()
  /** No record awaits these files yet, so they are stored whole. A kept change then finds them. */
  const files = createArrivingFiles(blobs)

  return {
    collect: (account) =>
      exclusive(account, async () => {
        const awaited = await delivery.awaitedNodes(account)
        if (awaited.length === 0 || (await mail.addresses(account)).length === 0) return true
        if (!(await mail.readAllOwnMail(account))) return false
        await writer.execute(awaited.map((device) => awaitMailQuery(accountOf(account).id, device, false)))
        files.forget(account)
        return true
      }),
    async take(account, { events, parts, pieces }) {
      if (events.length > 0) await log.accept(account, events, 'revoked')
      if (parts.length > 0) await log.take(account, parts, [])
      for (const piece of pieces) await files.take(account, piece)
    },
  }
}
