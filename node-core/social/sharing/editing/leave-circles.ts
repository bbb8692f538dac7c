/** Takes the circles that a share has left for good out of its audience, so that its author sees who still has it. */
import type { Did } from '../../../contract/ids.ts'
import { markDue } from '../sending/publisher.ts'
import { hasLeft } from '../store/access.ts'
import { shares } from '../store/collections.ts'
import type { EditingServices } from './services.ts'

export async function leaveCircles(deps: Pick<EditingServices, 'circles' | 'context'>, account: Did, id: string): Promise<void> {
  const records = deps.context.records(account)
  const share = await records.get(shares, id)
  const left: string[] = []
  for (const circle of share?.snapshot && !share.draft ? share.policy.circles : []) {
    const roster = await deps.circles.roster(account, circle)
    if (share && roster && hasLeft(share, roster, account)) left.push(circle)
  }
  if (left.length === 0) return
  await records.update(async (batch) => {
    const current = await batch.get(shares, id)
    if (!current) return
    const circles = current.policy.circles.filter((circle) => !left.includes(circle))
    batch.put(shares, id, { ...current, policy: { ...current.policy, circles } })
    markDue(deps, batch, id)
  })
}
