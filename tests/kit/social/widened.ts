/** Posts that only release 0.10.0 and earlier ones could make. They are still stored, and still sent. */
import { canonicalPolicy } from '../../../node-core/social/sharing/rules/policy.ts'
import { shares } from '../../../node-core/social/sharing/store/collections.ts'

/** Gives a sent post more people or circles, or makes it public. `author` is a `socialNode` or a simulated machine. */
export async function widen(
  author,
  id: string,
  audience: { circles?: string[]; people?: string[]; public?: true },
): Promise<void> {
  await author.node.context.records(author.did).update(async (batch) => {
    const share = await batch.get(shares, id)
    const policy = canonicalPolicy({ ...share.policy, ...audience })
    batch.put(shares, id, { ...share, policy, askedPolicy: policy })
  })
  await author.call('shares.edit', { share: id })
}
