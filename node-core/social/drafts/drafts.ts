import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { drafts } from '../../contract/api/social/drafts.ts'
import { requireOpenPosts } from '../../contract/scope.ts'

/** Drafts change with every keystroke, so they are kept in the cache and not in the log. */
export function createDrafts(context: ContextWith<'clock' | 'storage'>): Feature<typeof drafts> {
  const stored = createCache<{ text: string; time: number }>(context, {
    name: 'drafts.item',
    source: 'post',
    subject: 'none',
    time: ({ time }) => time,
    limits: () => ({ items: 100, bytes: 4 * 1024 * 1024 }),
  })
  return {
    handlers: {
      async 'drafts.get'({ place }, { account, scope }) {
        // A reply's place holds the id of its post.
        await requireOpenPosts(scope, ...place.split(/[^a-z\d]+/))
        return { text: (await stored.get(account, place))?.text ?? '' }
      },
      async 'drafts.set'({ place, text }, { account, scope }) {
        await requireOpenPosts(scope, ...place.split(/[^a-z\d]+/))
        if (text) await stored.put(account, place, { text, time: context.clock.now() })
        else await stored.delete(account, place)
        return {}
      },
    },
  }
}
