/** A project's posts. A post's claim to a project counts only in the circle that this user linked to it. */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { team } from '../../contract/api/social/team.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { findProject } from '../../library/projects/index.ts'
import type { Feed } from '../feed/index.ts'
import { linkOf } from './links.ts'
import { type OfferDeps, offerHandlers } from './offers.ts'

export function createTeam(
  context: ContextWith<'clock' | 'records' | 'storage'>,
  { feed, ...deps }: OfferDeps & { feed: Pick<Feed, 'countUnread' | 'ofProject'> },
): Feature<typeof team> {
  const seen = createCache<number>(context, {
    name: 'projects.seen',
    source: 'none',
    subject: 'seen',
    time: (time) => time,
    limits: () => ({ items: 1000, bytes: Infinity }),
  })

  async function find(project: string, { account, scope }: ScopedCall) {
    const found = await findProject(await deps.groups(context.accountOf(account).id), scope, project)
    return { id: found.id, link: linkOf(found) }
  }

  return {
    handlers: {
      ...offerHandlers(context, deps),
      async 'feed.of-project'({ project, ...page }, call) {
        const { link } = await find(project, call)
        return link?.hashes.length ? await feed.ofProject(call, link, page) : { items: [], next: null }
      },
      async 'feed.unread-of-project'({ project }, call) {
        const { id, link } = await find(project, call)
        return { posts: link ? await feed.countUnread(call, link, (await seen.get(call.account, id)) ?? 0) : 0 }
      },
      async 'feed.mark-project-seen'({ project }, call) {
        await seen.put(call.account, (await find(project, call)).id, context.clock.now())
        return {}
      },
    },
  }
}
