/** Applies an API token's permissions to the methods that it may call without them. */

import type { Api } from '../contract/api/index.ts'
import { VivimError } from '../contract/errors.ts'
import { decoded, type Handlers, lacks, type Rights } from '../contract/method.ts'

type Lists = 'shares.list' | 'shares.of-conversations'
type Drafts = 'drafts.get' | 'drafts.set'
type Wrapped = Pick<Handlers<Api>, Lists | Drafts | 'shares.get'>

const withoutLink = <Share extends { link: string | null }>(share: Share): Share => ({ ...share, link: null })

/** The other methods that return a share need the `share` scope, which includes secret links. */
export function withTokenPermissions<All extends Wrapped>(handlers: All): All {
  const assertMayUse = (place: string, call: Rights): void => {
    if (place.startsWith('chat ') && lacks(call, 'messages'))
      throw new VivimError('forbidden', 'This needs the “messages” scope.')
  }
  const wrapped: Wrapped = {
    async 'shares.get'(input, call) {
      const answer = await handlers['shares.get'](input, call)
      return lacks(call, 'secret-links') ? withoutLink(decoded(answer)) : answer
    },
    async 'shares.list'(input, call) {
      const page = decoded(await handlers['shares.list'](input, call))
      return lacks(call, 'secret-links') ? { ...page, items: page.items.map(withoutLink) } : page
    },
    async 'shares.of-conversations'(input, call) {
      const page = decoded(await handlers['shares.of-conversations'](input, call))
      return lacks(call, 'secret-links') ? { ...page, items: page.items.map(withoutLink) } : page
    },
    async 'drafts.get'(input, call) {
      assertMayUse(input.place, call)
      return await handlers['drafts.get'](input, call)
    },
    async 'drafts.set'(input, call) {
      assertMayUse(input.place, call)
      return await handlers['drafts.set'](input, call)
    },
  }
  return { ...handlers, ...wrapped }
}
