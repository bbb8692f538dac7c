/**
 * Applies the removals from circles to the feed. A waiting one hides the text, a refused one brings it back, and a confirmed one
 * erases it. The writer keeps their text, and is told.
 */
import { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import type { FeatureHooks } from '../../base/feature.ts'
import { createHomeTask } from '../../base/home-task.ts'
import { defineCollection, highest } from '../../base/records/index.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { circleId } from '../../contract/social/policy.ts'
import { postId, type StoredPost, textOf } from '../../contract/social/post.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import { createLocks } from '../../util/lock.ts'
import { type Removal, removalKey } from '../circles/index.ts'
import type { FeedDeps } from './deps.ts'
import { circlesOf, findRemoval } from './find-removal.ts'
import type { Posts } from './posts.ts'
import { isReply, type Response } from './responses.ts'
import type { Threads } from './threads.ts'
import type { Feed } from './types.ts'

/**
 * By `removalKey`: the account's own posts and replies that were removed. `text` keeps a reply, which its thread no longer has.
 * It is null once the writer has deleted it.
 */
const ownRemovals = defineCollection({
  name: 'feed.own-removal',
  source: 'none',
  subject: { circle: ({ circle }) => circle },
  schema: z.object({ circle: circleId, id: postId, post: postId, text: z.string().nullish() }),
  group: ({ circle }) => circle,
  merge: highest(({ text }) => Number(text === null)),
  repeated: 'merged',
})

/** A moderator needs the writer's own comment too, since that is often what was reported. A content warning covers both. */
const excerptOf = ({ content: { warning, comment, title } }: StoredPost): string =>
  warning || [comment, title].filter(Boolean).join('\n')

export function applyRemovals(
  deps: FeedDeps,
  posts: Posts,
  threads: Threads,
  removeReply: (account: Did, id: string) => Promise<void>,
): Pick<Feed, 'ownRemovals' | 'written'> & { task: FeatureHooks; deleteReply: typeof removeReply } {
  const { context, circles, notifications, responses, sharing, timeline, withPost } = deps
  const exclusive = createLocks()
  /** By account and `removalKey`: what this process has applied. Whatever arrives later is checked when it is stored. */
  const applied = new Map<Did, Map<string, string>>()

  async function tellWriter(
    account: Did,
    { circle, id, by, state, request }: Removal,
    post: string,
    text?: string,
  ): Promise<void> {
    const records = context.records(account)
    const key = removalKey(circle, id)
    const known = await records.get(ownRemovals, key)
    const notice = {
      kind: id === post ? 'circle-post-removed' : 'circle-reply-removed',
      from: by,
      subject: circle,
      key: id,
    } as const
    if (state === 'refused') {
      if (!known) return
      await notifications.retract(account, notice)
      return await records.update((batch) => batch.delete(ownRemovals, key))
    }
    const name = (await circles.roster(account, circle))?.name ?? ''
    if (!known) await notifications.notify(account, { ...notice, circle: { id: circle, name }, text: request?.reason })
    else if (request?.reason) await notifications.replaceText(account, circle, id, request.reason)
    if (!known || (text !== undefined && known.text !== null && text !== known.text))
      await records.update((batch) => batch.put(ownRemovals, key, { circle, id, post, ...(text !== undefined && { text }) }))
  }

  async function applyToPost(account: Did, removal: Removal): Promise<void> {
    const { id } = removal
    const post = await withPost(account, id, async (): Promise<StoredPost | undefined> => {
      const entry = await posts.storedEntry(account, id)
      if (!entry || entry.post.author === account) return entry?.post
      const state = (await findRemoval(deps, account, entry.post, id))?.state
      const isShown = (await timeline.get(account, id)) !== undefined
      if (state === 'waiting' && isShown) await posts.hide(account, entry)
      if (state || !(await posts.hiddenEntry(account, id))) return state === 'confirmed' ? entry.post : undefined
      await timeline.put(account, entry)
      await posts.forgetHidden(account, id)
      sharing.keepPackage(account, entry.post)
      return entry.post
    })
    if (!post) return
    if (post.author === account) await tellWriter(account, removal, id)
    if (removal.state === 'confirmed' && (post.author === account || post.circle?.id === removal.circle))
      await sharing.applyRemoval(account, post)
    else await threads.applyEarly(account, post)
  }

  async function applyToOwnReply(account: Did, removal: Removal, reply: Response, post: StoredPost): Promise<void> {
    if (!(await circlesOf(deps, account, post)).includes(removal.circle)) return
    await tellWriter(account, removal, post.id, reply.body?.text ?? (await responses.deletedOwn.get(account, reply.id)))
    if (removal.state === 'confirmed' && isReply(reply)) await removeReply(account, reply.id)
  }

  async function applyToReply(account: Did, removal: Removal, under: string): Promise<void> {
    const own = await withPost(account, under, async () => {
      const [post, reply] = [(await posts.storedEntry(account, under))?.post, await responses.get(account, removal.id)]
      if (!post || reply?.post.id !== under) return undefined
      if (reply.author === account) return { post, reply }
      const state = (await findRemoval(deps, account, post, reply.id))?.state
      const { hiddenBody, ...shown } = reply
      if (state === 'confirmed') await threads.remove(account, post, reply, account)
      else if (state && isReply(reply)) await threads.hide(account, post, reply)
      else if (!state && hiddenBody) await threads.add(account, post, { ...shown, kind: 'reply', body: hiddenBody })
      return undefined
    })
    if (own) await applyToOwnReply(account, removal, own.reply, own.post)
  }

  /** The stored response decides what an id is, because a request could name the wrong post. */
  async function applyOne(account: Did, removal: Removal): Promise<void> {
    await applyToPost(account, removal)
    const under = (await responses.get(account, removal.id))?.post.id ?? removal.request?.post
    if (under) await applyToReply(account, removal, under)
  }

  const apply = (account: Did): Promise<void> =>
    exclusive(account, async () => {
      const done = applied.getOrInsertComputed(account, () => new Map())
      for (const [key, removal] of await circles.removals(account)) {
        const mark = `${removal.state} ${removal.by} ${removal.request?.time}`
        if (done.get(key) === mark) continue
        await withAllowance('protective', () => applyOne(account, removal)).then(
          () => done.set(key, mark),
          context.failed('removing a post from a circle'),
        )
      }
    })
  circles.onChange(apply)
  const task = createHomeTask(context, {
    name: 'applying removals of posts',
    isHome: deps.delivery.canSign,
    watches: ['circles.'],
    run: (account) => apply(account).then(() => Infinity),
  })

  return {
    task: {
      ...task,
      closeAccount(account) {
        applied.delete(account.did)
        return task.closeAccount?.(account)
      },
    },
    /** Deletes a reply from its thread. If it was removed from a circle, this also deletes the text that its writer kept. */
    async deleteReply(account, id) {
      const records = context.records(account)
      const kept = (await records.all(ownRemovals)).filter(({ value }) => value.id === id && value.post !== id)
      if (kept.length === 0) return await removeReply(account, id)
      await exclusive(account, async () => {
        await removeReply(account, id).catch(ignoreErrors('not-found'))
        await records.update((batch) => {
          for (const { key, value } of kept) batch.put(ownRemovals, key, { ...value, text: null })
        })
        await responses.deletedOwn.delete(account, id)
      })
    },
    async ownRemovals(account, circle) {
      const own = new Map<string, { post: string; text: string | undefined }>()
      for (const { value } of await context.records(account).all(ownRemovals, circle)) {
        const post = value.id === value.post ? await timeline.find(account, value.id) : undefined
        own.set(value.id, { post: value.post, text: post ? excerptOf(post) : (value.text ?? undefined) })
      }
      return own
    },
    async written(account, id) {
      const reply = await responses.get(account, id)
      const post = await timeline.find(account, reply?.post.id ?? id)
      if (!post || (reply && !isReply(reply))) return undefined
      const place = { post, circles: await circlesOf(deps, account, post) }
      if (reply)
        return { ...place, writer: reply.author, key: reply.body.key, version: String(reply.revision), text: reply.body.text }
      // The package's id is random, so the version cannot be used to guess the text.
      const version = scopedId('post-version', post.package?.blob ?? '', post.content.warning ?? '', textOf(post.content))
      return { ...place, writer: post.author, key: post.key, version, text: excerptOf(post) }
    },
  }
}
