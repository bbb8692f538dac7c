/** Keeps the methods of sharing within the caller's scope. They name a post in `share`, `post` or `from`. */
import { requireOpenPosts, type Scope } from '../../contract/scope.ts'

type Named = Partial<Record<'share' | 'post' | 'from', string>>
type Handler = (input: Named, call: { scope: Scope }) => unknown

const guarded =
  (name: string, handler: Handler): Handler =>
  async (input, call) => {
    if (name !== 'shares.revoke' || !(await call.scope()).isWhole)
      await requireOpenPosts(call.scope, input.share, input.post, input.from)
    return await handler(input, call)
  }

/**
 * Makes each method fail with `not-found` if it names a closed post. A share that is closed only because its source is deleted
 * can still be revoked.
 */
export const withinScope = <Handlers extends object>(handlers: Handlers): Handlers =>
  Object.fromEntries(
    Object.entries(handlers as Record<string, Handler>).map(([name, handler]) => [name, guarded(name, handler)]),
  ) as Handlers
