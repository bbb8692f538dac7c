/** Sends a node a made-up summary, as a member with a changed program could. */
import { randomUUID } from 'node:crypto'
import { type Page, pack, page, pageRequest, type Summary, unpack } from '../../../node-core/social/reconcile/messages.ts'
import { emptySketch } from '../../../node-core/social/reconcile/sketch.ts'
import type { Machine } from '../../network/simulator/machine.ts'
import { nodeOf } from '../nodes/prepared-world.ts'

/** The parts that `holder` supplies to `asker`, who claims to have been restored with only `holdings`. */
export async function suppliedFor(asker: Machine, holder: Machine, holdings: Summary['holdings']): Promise<unknown[]> {
  const summary = pack({ id: randomUUID(), isRestored: true, help: [], detail: 0, holdings })
  const answer: Page = unpack(page, await nodeOf(asker).delivery.request(asker.did, holder.did, pageRequest, summary))
  return answer.parts.map(([, part]) => part)
}

export const noItemsIn = (scope: string): Summary['holdings'] => ({
  items: { scopes: [{ scope, firstEpoch: 0, sketch: emptySketch }], unconfirmed: [] },
})

/** The keys that `holder` supplies to someone who claims to lack the circle's member list and the epochs in `wanted`. */
export async function keysSupplied(asker: Machine, holder: Machine, circle: string, wanted: string[] = []): Promise<Set<string>> {
  const parts = await suppliedFor(asker, holder, { circles: [{ circle, number: 0, id: '', isWhole: false, wanted }] })
  return new Set(parts.flatMap((part) => (part as { key?: string }).key ?? []))
}
