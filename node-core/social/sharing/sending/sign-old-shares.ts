/** Signs claims for the live shares that a release without reconciliation published, so that they are reconciled too. */
import { setImmediate } from 'node:timers/promises'
import { z } from 'zod'
import { withAllowance } from '../../../base/allowance.ts'
import type { FeatureHooks } from '../../../base/feature.ts'
import { defineCollection, lastWriter, type RecordBatch } from '../../../base/records/index.ts'
import type { Did } from '../../../contract/ids.ts'
import { isDid } from '../../../network/delivery/index.ts'
import { loadAccess, postOf, stateOf } from '../store/access.ts'
import { createSigner, digestOf, itemOf } from '../store/claims.ts'
import { progresses } from '../store/collections.ts'
import { audienceOf, editionOf, scopesOf, sentTo } from '../store/recipients.ts'
import type { AccessServices } from '../store/services.ts'
import type { SendingServices } from './services.ts'

const SHARES_PER_PAGE = 50
/** Present once every share has been looked at. */
const finished = defineCollection({
  name: 'sharing.earlier-signed',
  source: 'none',
  subject: 'none',
  schema: z.literal(true),
  merge: lastWriter,
  repeated: 'bookkeeping',
})

export function signEarlierShares(deps: AccessServices & Pick<SendingServices, 'delivery' | 'reconcile'>): FeatureHooks {
  const { records, scheduler } = deps.context
  const tasks = scheduler.scope('signing earlier shares')

  async function sign(batch: RecordBatch, account: Did, id: string): Promise<void> {
    const access = await loadAccess(deps, account, id)
    if (!access || stateOf(access) !== 'active') return
    const { share, progress } = access
    const { snapshot, policy, key } = share
    // A share that has changed gets its claims when it is sent.
    if (!snapshot || progress.version !== undefined || progress.edition !== editionOf(share)) return
    const scopes = await scopesOf(deps, access, progress.published ?? share.created)
    const live = { digest: digestOf(postOf(access, snapshot, policy.permissions)), permissions: policy.permissions }
    const signer = createSigner(deps, account)
    async function note(scope: string, to?: Did): Promise<void> {
      const claim = { key, scope, epoch: scopes[scope] ?? 0, version: progress.revision, state: 'live', live } as const
      const proof = await signer(to ? { ...claim, to } : claim)
      deps.reconcile.record(batch, account, itemOf(account, to ?? account, proof))
    }
    for (const scope of Object.keys(scopes)) await note(scope)
    const sent = await sentTo(batch, id)
    for (const { id: who, roster } of policy.public ? [] : await audienceOf(deps, access, []))
      if (isDid(who) && sent.has(who) && !(roster && roster.id in scopes)) await note('direct', who)
    batch.put(progresses, id, { ...progress, version: progress.revision, scopes })
  }

  async function signAll(account: Did): Promise<void> {
    if ((await records(account).get(finished, '')) || (await records(account).count(progresses)) === 0) return
    let cursor: string | undefined
    do {
      if (tasks.signal.aborted) return
      const page = await records(account).list(progresses, { cursor, limit: SHARES_PER_PAGE })
      const unsigned = page.items.filter(({ value }) => value.edition && value.version === undefined)
      await records(account).update(async (batch) => {
        for (const { key } of unsigned) await sign(batch, account, key)
        if (!page.next) batch.put(finished, '', true)
      })
      cursor = page.next ?? undefined
      // A page with nothing to sign never waits for the writer.
      if (cursor) await setImmediate()
    } while (cursor)
  }

  deps.delivery.onCard(({ account }) => tasks.run(account, () => withAllowance('protective', () => signAll(account))))
  return { closeAccount: ({ did }) => tasks.cancel(did), stop: tasks.stop }
}
