/**
 * When contacts catch up, the author of a private post supplies the replies, deletions and pins that it relays to the audience.
 * Only the latest are compared, because a ledger would need a row for each reply and reader. Older ones come when a thread is opened.
 */

import { setImmediate } from 'node:timers/promises'
import { z } from 'zod'
import { time } from '../../contract/api/fields.ts'
import type { Did } from '../../contract/ids.ts'
import type { FeedDeps } from './deps.ts'
import { threadMessage } from './messages.ts'
import { outcomeUpdate } from './outcome.ts'
import type { Posts } from './posts.ts'
import { removedCopies } from './removed-copies.ts'
import { isReply, isShareable, loggedResponses } from './responses.ts'
import type { Threads } from './threads.ts'

/** How many of the account's latest replies and reactions are compared. */
const LATEST = 1000
const ROWS_PER_STEP = 200
const ID_LENGTH = 12

const revisions = z.array(z.tuple([z.string().max(ID_LENGTH), time])).max(LATEST)
/** The replies under the recipient's posts, as the end of the id and the revision. The list is complete from revision `from` on. */
const holdings = z.object({
  from: time,
  replies: revisions,
  /** The pins, by post. A node that omits this list stores no pins. It is sent none, or every answer would repeat them. */
  outcomes: revisions.optional(),
  /** The posts whose copy was removed. Their replies would otherwise be sent with every answer. */
  unwanted: z.array(z.string().max(ID_LENGTH)).max(LATEST).optional(),
})

export function catchUpThreads(deps: FeedDeps, posts: Posts, threads: Threads): void {
  const { context, people, reconcile, responses, sharing } = deps

  const latest = (account: Did) =>
    context.records(account).cached([loggedResponses], 'latest replies', async () => {
      const { rows, more } = await context.records(account).scan(loggedResponses, { limit: LATEST })
      const replies = []
      for (const [index, { open }] of rows.entries()) {
        if (index % ROWS_PER_STEP === ROWS_PER_STEP - 1) await setImmediate()
        const one = open()?.value
        if (one && one.kind !== 'like' && one.kind !== 'reshare')
          replies.push({ id: one.id, post: one.post, revision: one.revision, kind: one.kind })
      }
      return { from: more ? (rows.at(-1)?.sort ?? 0) : 0, byAuthor: Map.groupBy(replies, ({ post }) => post.author) }
    })

  reconcile.addTopic({
    name: 'threads',
    followsItems: true,
    holdings,
    part: threadMessage.schema,
    nothing: { from: 0, replies: [], outcomes: [] },
    async holds({ account, peer }) {
      const { from, byAuthor } = await latest(account)
      const listed = (arePins: boolean): [string, number][] =>
        (byAuthor.get(peer) ?? [])
          .filter(({ kind }) => (kind === 'outcome') === arePins)
          .map(({ id, revision }) => [id.slice(-ID_LENGTH), revision])
      const held = { from, replies: listed(false), outcomes: listed(true) }
      const { items } = await context.records(account).list(removedCopies, { group: peer, limit: LATEST })
      return { ...held, ...(items.length > 0 && { unwanted: items.map(({ key }) => key.slice(-ID_LENGTH)) }) }
    },
    async *supply({ account, peer }, theirs) {
      const known = new Map([...theirs.replies, ...(theirs.outcomes ?? [])])
      const missing = ((await latest(account)).byAuthor.get(account) ?? []).filter(
        ({ id, revision, kind }) =>
          (kind !== 'outcome' || theirs.outcomes) &&
          revision > (known.get(id.slice(-ID_LENGTH)) ?? (kind === 'removed' ? Infinity : theirs.from)),
      )
      for (const [id, changes] of Map.groupBy(missing.reverse(), ({ post }) => post.id)) {
        if (theirs.unwanted?.includes(id.slice(-ID_LENGTH))) continue
        const post = (await posts.find(account, id))?.post
        if (!post || post.audience === 'public' || !(await sharing.recipients(account, id)).includes(peer)) continue
        if (!(await sharing.authorize(account, id, peer, 'view')).allowed) continue
        if (!(await sharing.passesGate(account, id, peer))) continue
        const update = { post: id, replies: [], deleted: [], ...(await responses.reactions(account, id)) }
        for (const change of changes) {
          const reply = await responses.get(account, change.id)
          const pin = change.kind === 'outcome' && (await outcomeUpdate(deps, account, post))
          if (pin) yield { ...update, ...pin }
          else if (change.kind === 'removed') yield { ...update, deleted: [change.id] }
          else if (isReply(reply) && reply.proof && isShareable(post, reply) && !(await people.isBlocked(account, reply.author)))
            yield { ...update, replies: [{ proof: reply.proof }] }
        }
      }
    },
    take: ({ account, peer }, update) => threads.apply(account, peer, update),
  })
}
