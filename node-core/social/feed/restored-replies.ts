/** The account's public replies have pages of their own. Those from a backup wait for the same confirmation as its shares. */
import { holdsMoreThanLinks, type restoredLinks } from '../../contract/api/social/restored-links.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { awaitsConfirmation } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import { loggedResponses, type StoredReply } from './responses.ts'

export function restoredReplies({ context, sharing }: Pick<FeedDeps, 'context' | 'sharing'>) {
  async function count(account: Did): Promise<number> {
    const [backup, records] = [await sharing.heldBackup(account), context.records(account)]
    if (backup === undefined) return 0
    const all = await records.cached([], `replies before ${backup}`, async () =>
      (await records.all(loggedResponses)).flatMap(({ key, value: { author, body } }) =>
        author === account && body?.public && body.published <= backup ? key : [],
      ),
    )
    return (await records.getMany(loggedResponses, all)).filter((one) => one?.body).length
  }
  context.problems.derive(async (account) =>
    // Sharing lists the problem itself if anything else waits.
    (await count(account)) > 0 && !holdsMoreThanLinks(await sharing.restoredShares(account)) ? [{ kind: 'posts-restored' }] : [],
  )
  const handlers: Handlers<Pick<typeof restoredLinks, 'shares.restored-links'>> = {
    'shares.restored-links': async (_, { account }) => ({
      ...(await sharing.restoredShares(account)),
      replies: await count(account),
    }),
  }
  return {
    handlers,
    /** Error: `unavailable`. */
    async requireNotHeld(account: Did, { body }: StoredReply): Promise<void> {
      if (body.published <= ((await sharing.heldBackup(account)) ?? 0)) throw awaitsConfirmation()
    },
  }
}
