/** Serialized feed pages. A page is kept until anything is written for its account, or one of its posts expires. */
import type { Did } from '../../contract/ids.ts'
import { Encoded } from '../../contract/method.ts'
import { createAccountCache } from '../../util/account-cache.ts'
import type { FeedDeps } from './deps.ts'
import type { FeedQuery, Views } from './views.ts'

interface Page {
  body: Encoded
  /** When the first of its posts expires. */
  expires: number
}

const CACHE_BYTES = 4_000_000

export function createPages(
  { context, delivery, people, responses, timeline }: FeedDeps,
  views: Views,
): (account: Did, query: FeedQuery) => Promise<Encoded> {
  const { clock } = context
  const pages = createAccountCache<Page>({ clock, bytes: CACHE_BYTES, sizeOf: ({ body }) => body.json.length })
  for (const listen of [context.onCommit, timeline.onCached, responses.onCached, people.onProfile]) listen(pages.clear)

  async function build(account: Did, query: FeedQuery): Promise<Page> {
    const page = await views.list(account, query)
    return {
      body: new Encoded(Buffer.from(JSON.stringify(page))),
      expires: Math.min(...page.items.map(({ expires = Infinity }) => expires)),
    }
  }

  return async (account, query) => {
    if (query.closed.size > 0) return (await build(account, query)).body
    const { id } = context.accountOf(account)
    // The node's address is part of the account's own handle.
    const key = JSON.stringify([
      query.limit,
      query.cursor,
      query.person,
      query.circle,
      query.tag,
      query.cards,
      delivery.profileUrl(),
    ])
    for (const now = clock.now(); ; pages.delete(id, key)) {
      let isNew = false
      const { body, expires } = await pages.get(id, key, () => {
        isNew = true
        return build(account, query)
      })
      if (isNew || now < expires) return body
    }
  }
}
