import type { Contact } from '../../../node-core/network/delivery/index.ts'
import { mergeMembers } from '../../../node-core/social/circles/rules.ts'
import { circles, rosterHash } from '../../../node-core/social/circles/store.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'

/** Creates a circle whose members are written straight into its record, so that nobody has to accept an invitation. */
export async function circleWith(
  node: Pick<SocialNode, 'call' | 'context' | 'did'>,
  name: string,
  contacts: readonly Contact[],
): Promise<string> {
  const { id } = await node.call('circles.create', { name })
  await node.context.records(node.did).update(async (batch) => {
    const stored = await batch.get(circles, id)
    if (!stored) throw new Error('The circle is missing.')
    const members = mergeMembers(
      stored.members,
      contacts.map(({ account }) => ({ id: account, role: 'member', state: 'active', version: 1, since: 1 })),
    )
    batch.put(circles, id, { ...stored, members, epoch: { ...stored.epoch, roster: rosterHash(members) } })
  })
  return id
}
