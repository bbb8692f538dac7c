/** Completes an own share that came back after a restore without its files, once any recipient supplies them. */

import { ignoreErrors } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { encodeRequest } from '../../../network/delivery/index.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import type { AwaitedFile } from '../../reconcile/index.ts'
import { piecesOf, postPiece } from '../rules/messages.ts'
import { showInOwnFeed } from '../sending/publisher.ts'
import { loadAccess } from '../store/access.ts'
import { type Incomplete, incompleteLimits } from '../store/awaited-files.ts'
import { progresses, shares } from '../store/collections.ts'
import { editionOf, sentTo } from '../store/recipients.ts'
import type { ReceivingServices } from './services.ts'

const RECIPIENTS_ASKED = 10
const AFTER_CONTACT_MS = 500

export type ReturnedFiles = ReturnType<typeof createReturnedFiles>

export function createReturnedFiles(deps: ReceivingServices, signal: AbortSignal) {
  const { context, delivery, reconcile, incomplete } = deps
  const tasks = context.scheduler.scope('completing a returned share', signal)
  const mayRequest = createRateLimiter(context.clock, 1)

  /** Undefined after an edit or a revocation, because the user decided on those without seeing the files. */
  async function unchanged(records: Parameters<typeof sentTo>[0], { id, excerpt }: Incomplete) {
    const [share, progress] = [await records.get(shares, id), await records.get(progresses, id)]
    const isSame = share?.snapshot?.package.blob === excerpt && progress?.returned && progress.edition === editionOf(share)
    return isSame ? { share, progress } : undefined
  }
  async function* awaited(account: Did): AsyncIterable<Incomplete & { recipients: string[] }> {
    if (reconcile.restoredFrom(account) === undefined) return
    const records = context.records(account)
    for (const one of (await incomplete.list(account, { limit: incompleteLimits.items })).items)
      if (await unchanged(records, one))
        yield { ...one, recipients: [...new Set([one.from, ...(await sentTo(records, one.id)).keys()])] }
  }

  /** Keeps the version, because a new one would outrank a later edit that has yet to come back. */
  async function complete(account: Did, one: Incomplete): Promise<void> {
    await context.records(account).update(async (batch) => {
      const stored = await unchanged(batch, one)
      if (!stored) return
      const share = { ...stored.share, snapshot: one.whole }
      batch.put(shares, one.id, share)
      batch.put(progresses, one.id, { ...stored.progress, edition: editionOf(share) })
    })
    await incomplete.delete(account, one.excerpt)
    const access = await loadAccess(deps, account, one.id)
    if (access) await showInOwnFeed(deps, access)
  }

  async function takeFrom(account: Did, who: Did, isOnline: boolean): Promise<void> {
    for await (const one of awaited(account)) {
      const { id, whole, recipients } = one
      const pieces = piecesOf(id, whole.package).map(({ body }) => body)
      const isAvailable =
        (await delivery.hasReplies(account, who, postPiece, pieces)) ||
        (isOnline && recipients.includes(who) && mayRequest(account, `${id} ${who}`))
      if (
        isAvailable &&
        (await deps.openPackage(account, { id, author: who }, whole.package, undefined, true).catch(ignoreErrors()))
      )
        await complete(account, one)
    }
  }

  delivery.onContact((account, who, mailedAt) => {
    if (reconcile.restoredFrom(account) !== undefined)
      tasks.soon(`${account} ${who}`, AFTER_CONTACT_MS, () => takeFrom(account, who, mailedAt === undefined))
  })
  reconcile.addFiles(async (account) => {
    const files: AwaitedFile[] = []
    for await (const { id, whole, recipients } of awaited(account)) {
      const pieces = piecesOf(id, whole.package).map(encodeRequest)
      for (const author of recipients.slice(0, RECIPIENTS_ASKED)) files.push({ author, pieces })
    }
    return files
  })

  return {
    task: { stop: tasks.stop },
    async add(account: Did, one: Incomplete): Promise<void> {
      await incomplete.put(account, one.excerpt, one)
      await incomplete.trim(account)
    },
  }
}
