/** Assembles the feed feature. */

import type { Feature } from '../../base/feature.ts'
import type { feed } from '../../contract/api/social/feed.ts'
import type { restoredLinks } from '../../contract/api/social/restored-links.ts'
import { HOUR } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Call, isTokenOrAssistant } from '../../contract/method.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { isDid } from '../../network/delivery/index.ts'
import { withoutKnown } from '../../util/known-items.ts'
import { createLocks } from '../../util/lock.ts'
import { unreachable } from '../people/index.ts'
import { asCard } from './cards.ts'
import { catchUpThreads } from './catch-up-threads.ts'
import { createCircleIndex } from './circle-index.ts'
import { createCircleLibrary } from './circle-library.ts'
import type { FeedDeps, FeedServices } from './deps.ts'
import { createSharedWith } from './direct.ts'
import { createPostExports } from './export.ts'
import { repairTags } from './outdated-tags.ts'
import { createPages } from './pages.ts'
import { publicQuotation } from './passages.ts'
import { createPinning } from './pin-reply.ts'
import { createPosts } from './posts.ts'
import { createReactions } from './reactions.ts'
import { readersOf } from './readers.ts'
import { receivedHandlers } from './received.ts'
import { createRecent } from './recent.ts'
import { reconcileReplies } from './reconcile-replies.ts'
import { applyRemovals } from './removed.ts'
import { createReplies } from './replies.ts'
import { createResponses, isReply, mutedThreads, type ReactionKind } from './responses.ts'
import { restoredReplies } from './restored-replies.ts'
import { groupOf, isClosed, refOf } from './rules.ts'
import { savePost } from './save.ts'
import { feedSearchSources } from './search.ts'
import { createThreads } from './threads.ts'
import { lists } from './timeline.ts'
import type { Feed } from './types.ts'
import { createUnread, newsSince } from './unread.ts'
import { createViews } from './views.ts'

const SWEEP_INTERVAL_MS = HOUR
/** How long a thread waits for its author's node. A later answer arrives as a refresh hint. */
const PULL_WAIT_MS = 1000
const MAX_PULLS = 50
const THREAD_PAGE = 50

export function createFeed(
  context: FeedDeps['context'],
  services: FeedServices,
): Feed & Feature<typeof feed & Pick<typeof restoredLinks, 'shares.restored-links'>> {
  const { people, sharing, delivery, timeline } = services
  const exclusive = createLocks()
  const responses = createResponses(context, people)
  const deps: FeedDeps = {
    context,
    ...services,
    responses,
    withPost: (account, post, task) => exclusive(`${account} ${post}`, task),
  }
  const posts = createPosts(deps)
  const threads = createThreads(deps, posts)
  const replies = createReplies(deps, posts, threads)
  const reactions = createReactions(deps, posts, threads)
  const pinning = createPinning(deps, posts, threads)
  const fetchRecent = createRecent(deps, posts)
  reconcileReplies(deps, posts, threads)
  catchUpThreads(deps, posts, threads)
  const { task: removing, deleteReply, ...removed } = applyRemovals(deps, posts, threads, replies.remove)
  const views = createViews(deps)
  const sharedWith = createSharedWith(deps)
  const circleIndexes = createCircleIndex(deps)
  const circleLibrary = createCircleLibrary(deps, views, circleIndexes)
  const pageOf = createPages(deps, views)
  const { countUnread, ...unreadHandlers } = createUnread(deps)
  const tasks = context.scheduler.scope('removing old posts')
  const pulls = new Map<string, Promise<void>>()

  async function sweep(): Promise<void> {
    for (const { did } of context.accounts()) {
      if (tasks.signal.aborted || !(await people.profileOf(did))) continue
      scheduleSweep()
      await posts.sweep(did)
      await people.trim(did)
      await repairTags(deps, did, tasks.signal)
    }
  }
  const scheduleSweep = (): void => tasks.later('sweep', SWEEP_INTERVAL_MS, sweep)

  /** An author sends edits only to the latest readers that it knows of, so a post that came by a reshare may be out of date. */
  async function refreshReshared(account: Did, post: StoredPost): Promise<void> {
    if (post.audience !== 'public' || (await people.isSubscribed(account, post.author))) return
    const current = await posts.obtain(account, refOf(post), undefined)
    if (current && current.revision > post.revision) await posts.put(account, current)
  }

  async function refreshThread(account: Did, post: StoredPost): Promise<void> {
    if (post.author === account || !isDid(post.author) || !(await delivery.isHome(account))) return
    const key = `${account} ${post.id}`
    if (pulls.has(key) || pulls.size >= MAX_PULLS) return
    const pulled = refreshReshared(account, post)
      .then(() => threads.pull(account, post, tasks.signal))
      .catch(unreachable)
      .catch(context.failed('refreshing a thread'))
      .finally(() => pulls.delete(key))
    pulls.set(key, pulled)
    if (await delivery.seemsOffline(account, post.author)) return
    await new Promise<void>((resolve) => void pulled.then(resolve).then(context.after(PULL_WAIT_MS, resolve)))
  }

  const restored = restoredReplies(deps)
  sharing.onPost(async (account, post) => {
    scheduleSweep()
    await posts.put(account, post)
    await threads.applyEarly(account, post)
  })
  sharing.onNewPost(async (batch, account, post) => {
    // A listener must hear of the post even if the node crashes right after the commit.
    for (const listener of posts.listeners) if (await listener.isActive(account)) return false
    timeline.add(batch, post)
    batch.afterCommit(() => {
      scheduleSweep()
    })
    return true
  })
  sharing.onWithdrawal(async (account, withdrawal) => {
    // An ActivityPub Delete does not say whether its object was a post or a reply.
    const reply = await responses.get(account, withdrawal.id)
    if (reply?.author === withdrawal.author) await replies.withdrawn(account, reply.post.id, reply)
    await posts.remove(account, withdrawal)
    await threads.forgetEarly(account, withdrawal.id)
  })

  /** For a method that takes the id of a post or of a reply. Error: `not-found` if that post is outside the scope. */
  const ifOpen =
    <Input extends { id: string }, Output, C extends ScopedCall = ScopedCall>(
      handler: (input: Input, call: C) => Promise<Output>,
    ) =>
    async (input: Input, call: C): Promise<Output> => {
      const closed = await closedPosts(call.scope)
      if (closed.size > 0) {
        const id = (await responses.get(call.account, input.id))?.post.id ?? input.id
        const entry = await timeline.get(call.account, id)
        if (entry ? isClosed(entry.post, closed) : closed.has(id)) throw new VivimError('not-found')
      }
      return await handler(input, call)
    }
  const itemOf = async (account: Did, id: string) => await views.item(account, await posts.require(account, id, 'view'))
  const toggle =
    (kind: ReactionKind, active: boolean) =>
    async ({ id, cards }: { id: string; cards?: boolean | undefined }, { account }: { account: Did }) => {
      const reply = kind === 'like' ? await responses.get(account, id) : undefined
      if (isReply(reply)) await reactions.likeReply(account, reply, active)
      else await reactions.set(account, id, kind, active)
      const item = await itemOf(account, isReply(reply) ? reply.post.id : id)
      return cards ? asCard(item) : item
    }
  const pin =
    (isPinned: boolean) =>
    async ({ id, circle }: { id: string; circle?: string | undefined }, { account }: { account: Did }) => {
      await circleLibrary.pin(account, (await posts.require(account, id, 'view')).post, isPinned, circle)
      return await itemOf(account, id)
    }
  const mute =
    (isMuted: boolean) =>
    async ({ id }: { id: string }, { account }: { account: Did }) => {
      await posts.require(account, id, 'view')
      await context
        .records(account)
        .update((batch) => (isMuted ? batch.put(mutedThreads, id, true) : batch.delete(mutedThreads, id)))
      return {}
    }

  return {
    searchSources: feedSearchSources(deps),
    onPost: (listener) => void posts.listeners.push(listener),
    async item(account, id) {
      const entry = await posts.find(account, id)
      return entry && (await views.item(account, entry))
    },
    async reply(account, id) {
      const reply = await responses.get(account, id)
      return isReply(reply) && (await posts.find(account, reply.post.id)) ? { ...reply.body, author: reply.author } : undefined
    },
    ofProject: async ({ account, scope }, project, page) =>
      await views.list(account, { ...page, project, circle: project.circle, closed: await closedPosts(scope) }),
    countUnread,
    ...removed,
    exports: createPostExports(deps, views, posts, circleIndexes, refreshThread),
    async forget(account, actor) {
      await timeline.forgetAuthor(account, actor)
      await responses.forgetAuthor(account, actor)
      await services.notifications.retractAll(account, actor)
    },
    async locate(account, name) {
      const entry = (await posts.find(account, name)) ?? (await timeline.scan(account, lists.url(name), undefined, 1))[0]?.entry
      if (entry) {
        const { post, via = [] } = entry
        return {
          post: refOf(post),
          public: post.audience === 'public',
          revision: post.revision,
          published: post.published,
          via,
          group: groupOf(post),
          approvesQuotes: post.needsApproval?.includes('quote'),
        }
      }
      const reply = (await responses.get(account, name)) ?? (await responses.byUrl(account, name))
      if (!isReply(reply) || reply.unverified) return undefined
      const { post, body, revision } = reply
      const { via = [], post: root } = (await timeline.get(account, post.id)) ?? {}
      return {
        post,
        parent: refOf({ ...reply, key: body.key }),
        public: body.public,
        revision,
        published: body.published,
        via,
        group: groupOf(root),
        approvedBy: reply.approvedBy,
      }
    },
    remoteAuthor: async (account, kind, url) => (await (kind === 'post' ? timeline : responses).byUrl(account, url))?.author,
    forgetRemoval: (account, kind, id) => (kind === 'post' ? posts.forgetRemoval : responses.discard)(account, id),
    decideReply: replies.decide,
    undoReaction: (account, kind, id) => toggle(kind, false)({ id }, { account }),
    quotation: (account, reply) => publicQuotation(deps, account, reply),
    deleteReply: replies.remove,
    deleteOwnReplies: replies.removeOwn,
    async publicReplies(account, id) {
      const shown = (await responses.replies(account, id)).filter(({ body }) => body.public)
      const relationOf = await people.relations(
        account,
        shown.map(({ author }) => author),
      )
      return shown.filter(({ author }) => !relationOf(author).hidden).map((reply) => refOf({ ...reply, key: reply.body.key }))
    },
    async publicReply(account, id) {
      const reply = await responses.get(account, id)
      if (!isReply(reply) || reply.author !== account || !reply.body.public || reply.approval === 'rejected') return undefined
      const audience = (await timeline.get(account, reply.post.id))?.post.audience ?? 'public'
      if (audience !== 'public') return undefined
      await restored.requireNotHeld(account, reply)
      return reply.body
    },
    async publicThread(account, id) {
      if (!(await sharing.publicPost(account, id))) return { replies: [], likes: 0, reshares: 0 }
      return {
        replies: (await views.replies(account, id)).filter((reply) => reply.public),
        ...(await responses.reactions(account, id)),
      }
    },
    closeAccount: ({ id }) => circleLibrary.close(id),
    tasks: [removing, pinning.task, replies.signing],
    start: () => tasks.run('sweep', sweep),
    async stop() {
      await Promise.all([tasks.stop(), ...pulls.values()])
    },
    handlers: {
      ...unreadHandlers,
      ...restored.handlers,
      ...circleLibrary.handlers,
      async 'feed.list'({ count, since, known, with: partner, ...given }, call) {
        const { account } = call
        const query = { ...given, closed: await closedPosts(call.scope) }
        const news = since === undefined ? undefined : await newsSince(deps, call, since)
        const ids = news
          ? [...new Set([...news.replied, ...news.arrived])]
          : partner && (await sharedWith(account, partner, query.closed))
        if (ids) {
          const items = await views.listed(account, ids.slice(0, query.limit))
          return withoutKnown({ items: query.cards ? items.map(asCard) : items, next: null }, known)
        }
        if (!count || !query.person)
          return known === undefined ? await pageOf(account, query) : withoutKnown(await views.list(account, query), known)
        const closed = (await timeline.getMany(account, [...query.closed])).filter((entry) => entry?.post.author === query.person)
        const total = (await timeline.count(account, lists.person(query.person))) - closed.length
        return { ...withoutKnown(await views.list(account, query), known), total }
      },
      'feed.thread': ifOpen(async ({ id, stored, cursor, limit, newest }, { account }) => {
        const { post } = await posts.require(account, (await responses.get(account, id))?.post.id ?? id, 'view')
        if (!stored && !cursor) await refreshThread(account, post)
        const position = await posts.positionIn(account, post)
        const muted = await context.records(account).get(mutedThreads, post.id)
        const item = await itemOf(account, post.id)
        if (!cursor && !limit) return { post: item, replies: await views.replies(account, post.id), muted, position }
        const page = await views.replyPage(account, post.id, { cursor, limit: limit ?? THREAD_PAGE, newest })
        return { post: item, ...page, muted, position }
      }),
      'feed.reply': ifOpen(
        async ({ id, text, quote, unit, key, written }, { account }) =>
          await views.reply(
            account,
            await replies.write(account, id, text, quote === undefined ? undefined : { quote, unit }, key, written),
          ),
      ),
      'feed.edit-reply': ifOpen(
        async ({ id, text }, { account }) => await views.reply(account, await replies.edit(account, id, text)),
      ),
      'feed.pin-reply': ifOpen(
        async ({ id, text }, { account }) => await views.reply(account, await pinning.pin(account, id, text)),
      ),
      'feed.unpin-reply': ifOpen(async ({ id }, { account }) => await views.reply(account, await pinning.unpin(account, id))),
      'feed.readers': ifOpen(async ({ id }, { account }) => ({
        items: await readersOf(deps, account, (await posts.require(account, id, 'view')).post),
        next: null,
      })),
      async 'feed.fetch-recent'({ person }, { account }) {
        const skipped = await fetchRecent(account, person)
        return { answered: skipped !== undefined, ...(skipped ? { skipped } : {}) }
      },
      'feed.delete-reply': ifOpen(async ({ id }, { account }) => {
        await deleteReply(account, id)
        return {}
      }),
      'feed.mark-read': ifOpen(async ({ id, extent }, { account }) => {
        await posts.markRead(account, id, extent)
        return {}
      }),
      'feed.set-position': ifOpen(async ({ id, index, above }, { account }) => {
        await posts.setPosition(account, id, index, above)
        return {}
      }),
      'feed.mute': ifOpen(mute(true)),
      'feed.unmute': ifOpen(mute(false)),
      'feed.pin': ifOpen(pin(true)),
      'feed.unpin': ifOpen(pin(false)),
      'feed.like': ifOpen(toggle('like', true)),
      'feed.unlike': ifOpen(toggle('like', false)),
      'feed.reshare': ifOpen(toggle('reshare', true)),
      'feed.unreshare': ifOpen(toggle('reshare', false)),
      'feed.save': ifOpen(({ id }, call: Call<(typeof feed)['feed.save']>) =>
        exclusive(`save ${call.account} ${id}`, async () => {
          const { account } = call
          const { post, via } = await posts.require(account, id, 'save')
          if (via?.length) await refreshThread(account, post)
          const current = await posts.require(account, id, 'save')
          return { id: await savePost(deps, account, current.post, await isTokenOrAssistant(call)) }
        }),
      ),
      'feed.remove-copy': ifOpen(async ({ id }, { account }) => {
        if (!(await posts.removeCopy(account, id))) throw new VivimError('not-found', 'There is no such post.')
        return {}
      }),
      ...receivedHandlers(deps, posts),
      'retention.get': (_, { account }) => timeline.retention(account),
      async 'retention.set'(change, { account }) {
        await people.requireProfile(account)
        await timeline.setRetention(account, change)
        return await timeline.retention(account)
      },
    },
  }
}
