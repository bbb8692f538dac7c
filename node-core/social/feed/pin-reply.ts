/** Pins a reply as the outcome of an own post, or unpins it. */
import { withAllowance } from '../../base/allowance.ts'
import type { FeatureHooks } from '../../base/feature.ts'
import { createHomeTask } from '../../base/home-task.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { shares } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import type { ThreadUpdate } from './messages.ts'
import { canBeOutcome, hashOf, isNamedBy, nextOutcome, pinOf } from './outcome.ts'
import type { Posts } from './posts.ts'
import { loggedResponses, outcomeId, type Response, type StoredReply } from './responses.ts'
import type { Threads } from './threads.ts'

interface Pinning {
  /** `seen` is the text that the user read. Error: `conflict` if the reply has another text by now. */
  pin(account: Did, id: string, seen: string | undefined): Promise<StoredReply>
  unpin(account: Did, id: string): Promise<StoredReply>
  /** Ends the pins of blocked people's replies. Readers would otherwise see an outcome that the post's author cannot see or unpin. */
  task: FeatureHooks
}

export function createPinning(
  { context, delivery, people, responses, withPost }: FeedDeps,
  posts: Posts,
  threads: Threads,
): Pinning {
  /** `decide` returns the change for the post's readers, or undefined if the pin is already as wanted. */
  async function change(
    account: Did,
    id: string,
    decide: (post: StoredPost, reply: StoredReply, before: Response | undefined) => Promise<Partial<ThreadUpdate> | undefined>,
  ): Promise<StoredReply> {
    return await withPost(account, (await responses.requireReply(account, id)).post.id, async () => {
      const reply = await responses.requireReply(account, id)
      const { post } = await posts.require(account, reply.post.id, 'view')
      if (post.author !== account) throw new VivimError('forbidden', 'Only the author of the post can choose its outcome.')
      const update = await decide(post, reply, await responses.get(account, outcomeId(post.id)))
      if (update?.outcome)
        await responses.put(account, post, pinOf(post, update.outcome), async (batch) => {
          await threads.relay(batch, account, post, account, update)
        })
      return reply
    })
  }

  const unpin: Pinning['unpin'] = (account, id) =>
    change(account, id, async (_post, _reply, before) =>
      before?.pinned?.id === id ? { outcome: nextOutcome(before, context.clock.now(), null) } : undefined,
    )

  /** By account: the blocks that its pins were last checked against. */
  const checked = new Map<Did, string>()

  async function unpinBlocked(account: Did, blocked: readonly string[]): Promise<void> {
    const records = context.records(account)
    const own = (await records.all(shares)).map(({ key }) => outcomeId(key))
    for (const pin of await records.getMany(loggedResponses, own)) {
      const reply = pin?.pinned && (await responses.get(account, pin.pinned.id))
      if (reply && blocked.includes(reply.author)) await unpin(account, reply.id).catch(ignoreErrors('not-found'))
    }
  }

  return {
    unpin,
    task: createHomeTask(context, {
      name: 'ending the pins of blocked people',
      isHome: (account) => delivery.isHome(account),
      watches: ['people.blocked'],
      async run(account) {
        const blocked = await people.blocked(account)
        if (blocked.length > 0 && checked.get(account) !== blocked.join())
          await withAllowance('protective', () => unpinBlocked(account, blocked))
        checked.set(account, blocked.join())
        return Infinity
      },
    }),
    pin: (account, id, seen) =>
      change(account, id, async (post, reply, before) => {
        const { proof, body, author } = reply
        if (!proof || !canBeOutcome(post, reply) || (await people.isHidden(account, author)))
          throw new VivimError('forbidden', 'Only a signed reply that all of the post’s readers can see can be the outcome.')
        if (seen !== undefined && seen !== body.text)
          throw new VivimError('conflict', 'The reply was edited since you read it. Read it again before you pin it.')
        if (isNamedBy(before, reply)) return undefined
        return { outcome: nextOutcome(before, context.clock.now(), { id, hash: hashOf(body) }), replies: [{ proof }] }
      }),
  }
}
