/** Lists the shares that are due but withheld (withheld.ts), and sends each once its reason is gone. */
import { z } from 'zod'
import { defineCollection, lastWriter, type RecordBatch } from '../../../base/records/index.ts'
import type { Did } from '../../../contract/ids.ts'
import { type Access, loadAccess } from '../store/access.ts'
import { titleOf } from '../store/collections.ts'
import type { AccessServices } from '../store/services.ts'

/** By share. Only the home node writes it. */
const waitingShares = defineCollection({
  name: 'sharing.waiting',
  source: 'none',
  subject: 'account',
  schema: z.literal(true),
  merge: lastWriter,
  repeated: 'bookkeeping',
})

const isWaiting = ({ facts: { stage, now }, share: { policy } }: Access): boolean =>
  stage === 'withheld' && now >= (policy.starts ?? 0)

export async function noteWaiting(batch: RecordBatch, id: string, access: Access | undefined): Promise<void> {
  const isNoted = (await batch.get(waitingShares, id)) === true
  if (access && isWaiting(access)) {
    if (!isNoted) batch.put(waitingShares, id, true)
  } else if (isNoted) batch.delete(waitingShares, id)
}

/** Divides the recorded shares into those that still wait and those that can be sent. */
export async function waitingOf(deps: AccessServices, account: Did): Promise<{ waiting: Access[]; released: string[] }> {
  const found = { waiting: [] as Access[], released: [] as string[] }
  for (const { key } of await deps.context.records(account).all(waitingShares)) {
    const access = await loadAccess(deps, account, key, { forOwner: true })
    if (access && isWaiting(access)) found.waiting.push(access)
    else found.released.push(key)
  }
  return found
}

export function listWaitingShares(deps: AccessServices): void {
  deps.context.problems.derive(async (account) =>
    (await waitingOf(deps, account)).waiting.flatMap(({ share, withheld }) =>
      withheld ? { kind: `share-${withheld}` as const, subject: titleOf(share) ?? share.id } : [],
    ),
  )
}
