/**
 * Signs the claims of live posts again after a revocation. A claim by a revoked device is refused when a member passes it on, or a
 * recipient returns it after a restore. The new claim has a higher version, so that catching up replaces the old one. No post is queued.
 */
import type { FeatureHooks } from '../../../base/feature.ts'
import type { RecordBatch } from '../../../base/records/index.ts'
import type { Did } from '../../../contract/ids.ts'
import { isNewEdition, liveClaims, type PlannedClaim } from '../rules/fan-out-plan.ts'
import { postProof } from '../rules/messages.ts'
import { loadAccess, stateOf } from '../store/access.ts'
import { dayOf, fromBytes, itemId, PUBLIC_DAYS, scopeOf } from '../store/claims.ts'
import { progresses } from '../store/collections.ts'
import { outgoingSnapshot } from '../store/post-for-reader.ts'
import { afterRevocations } from './after-device-revoked.ts'
import { createProver, situationOf } from './fan-out.ts'
import type { SendingServices } from './services.ts'

export function signSharesAgain(deps: SendingServices): FeatureHooks {
  const { context, delivery, reconcile } = deps

  /** A kept post has no claim here, because claims are not in the log. */
  async function isDue(account: Did, id: string, claim: PlannedClaim): Promise<boolean> {
    if (claim.scope === 'public' && claim.epoch < dayOf(context.clock.now()) - PUBLIC_DAYS) return false
    const item = await reconcile.find(account, scopeOf(claim, account, claim.to ?? account), itemId(id))
    return !item?.proof || !(await delivery.isStillSigned(account, fromBytes(postProof, item.proof).signed))
  }

  async function sign(batch: RecordBatch, account: Did, id: string): Promise<void> {
    const access = await loadAccess(deps, account, id)
    if (!access || stateOf(access) !== 'active' || access.isOnRestoreHold) return
    const { progress, facts } = access
    const version = Math.max(facts.now, progress.revision + 1)
    const situation = await situationOf(deps, batch, access, version)
    // A share that has changed gets new claims when it is sent.
    if (!progress.scopes || isNewEdition(progress, situation)) return
    const claims = liveClaims(situation, version)
    if (!(await Promise.all(claims.map((claim) => isDue(account, id, claim)))).includes(true)) return
    const next = { ...access, progress: { ...progress, revision: version, version } }
    const snapshot = await outgoingSnapshot(deps, next)
    if (!snapshot) return
    const prove = createProver(deps, batch, next, snapshot)
    for (const claim of claims) await prove([claim], claim.to ? [claim.to] : [])
    batch.put(progresses, id, next.progress)
  }

  return afterRevocations(context, delivery, progresses, (account, page) =>
    context.records(account).update(async (batch) => {
      for (const { key, value } of page) if (value.edition) await sign(batch, account, key)
    }),
  )
}
