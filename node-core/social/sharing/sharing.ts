/** Assembles the sharing feature. See docs/reference/sharing.md. */

import type { Feature } from '../../base/feature.ts'
import { createHomeTask } from '../../base/home-task.ts'
import type { consents } from '../../contract/api/social/consents.ts'
import type { posts } from '../../contract/api/social/posts.ts'
import type { restoredLinks } from '../../contract/api/social/restored-links.ts'
import type { shareInvites } from '../../contract/api/social/share-invites.ts'
import type { shareUpdates } from '../../contract/api/social/share-updates.ts'
import type { shares as methods } from '../../contract/api/social/shares.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isDid, requestOrAsk } from '../../network/delivery/index.ts'
import { createUnchanged } from './content/last-compared.ts'
import { createApplyRestrictions } from './editing/apply-merge.ts'
import { createCopyEnding } from './editing/end-copies.ts'
import { shareHandlers } from './editing/handlers.ts'
import { leaveCircles } from './editing/leave-circles.ts'
import { listLostText } from './editing/lost-text.ts'
import { listMixedShares } from './editing/mixed-branches.ts'
import { outdatedShares } from './editing/outdated-by-import.ts'
import { createRegrouping, endQuote, withQuoteRemoval } from './editing/quotes.ts'
import { removeFromWeb, revokeShare } from './editing/save-share.ts'
import { keepSavedAudiences } from './editing/saved-copies.ts'
import { createUpdates } from './editing/update-handlers.ts'
import { shareInviteHandlers } from './outside/invites.ts'
import { linkedShareOf } from './outside/link-state.ts'
import type { OutsideServices } from './outside/services.ts'
import { reconcilePosts } from './receiving/catch-up.ts'
import { consentHandlers, receiveAnswers } from './receiving/consent.ts'
import { createConsentRequests } from './receiving/consent-requests.ts'
import { createDownloads } from './receiving/downloads.ts'
import { createPostReader } from './receiving/open-post.ts'
import { receivedPost, receivePosts } from './receiving/receive.ts'
import { createReturnedFiles } from './receiving/recover-files.ts'
import { createTakeBack } from './receiving/recover-shares.ts'
import type { ReceivingServices } from './receiving/services.ts'
import { postFetch } from './rules/messages.ts'
import { decide } from './rules/policy.ts'
import { answerRequests, linkRoutes } from './sending/answer-requests.ts'
import { sendWhenSettled } from './sending/await-member-list.ts'
import { POSTS_FOR_NEW_FOLLOWER, restoredShareHandlers } from './sending/confirm-restored.ts'
import { createPublisher, markDue } from './sending/publisher.ts'
import { signSharesAgain } from './sending/sign-again.ts'
import { signEarlierShares } from './sending/sign-old-shares.ts'
import { listWaitingShares } from './sending/withheld-list.ts'
import { circleOf, ignoringViews, isHeldFrom, loadAccess, passesGate, viewerOf } from './store/access.ts'
import { createIncompleteShares } from './store/awaited-files.ts'
import { fellowReaders, formerReaders } from './store/circle-readers.ts'
import { progresses, shares } from './store/collections.ts'
import { createAdditions } from './store/package-additions.ts'
import { createPackageReader, fileOf, readBlob } from './store/packages.ts'
import { createPostEvents } from './store/post-events.ts'
import { visiblePost } from './store/post-for-reader.ts'
import { createReaders } from './store/public-fetchers.ts'
import { sentTo } from './store/recipients.ts'
import { awaitsConfirmation, heldBackup, restoredShares } from './store/restore-hold.ts'
import type { OpenPackage } from './store/services.ts'
import type { Sharing } from './types.ts'
import { withinScope } from './within-scope.ts'

const NEWCOMER_WAIT_MS = 3000

type AllServices = OutsideServices & ReceivingServices
/** The services that come from other features. */
export type SharingServices = Omit<
  AllServices,
  'additions' | 'announce' | 'applyRestrictions' | 'context' | 'incomplete' | 'openPackage' | 'readers' | 'unchanged'
>

export function createSharing(
  context: AllServices['context'],
  services: SharingServices,
): Sharing &
  Feature<typeof methods & typeof shareUpdates & typeof shareInvites & typeof posts & typeof consents & typeof restoredLinks> {
  const { delivery, circles, people } = services
  const { announce, ...events } = createPostEvents()
  const additions = createAdditions(context, (account, blob) => readBlob({ context }, account, blob))
  const incomplete = createIncompleteShares(context)
  const base: AllServices = {
    context,
    ...services,
    announce,
    additions,
    incomplete,
    readers: createReaders(context),
    unchanged: createUnchanged(context),
    openPackage: (...input) => openPackage(...input),
    applyRestrictions: (...input) => applyRestrictions(...input),
  }
  const stopping = new AbortController()
  const openPackage: OpenPackage = createPackageReader(base, stopping.signal)
  const regroup = createRegrouping(base)
  const copies = createCopyEnding(base, stopping.signal)
  const deps: AllServices = { ...base, announce: copies.watch(withQuoteRemoval(base, regroup)) }
  const applyRestrictions = createApplyRestrictions(deps, stopping.signal)
  const publish = createPublisher(deps, async (account, id) => {
    await applyRestrictions(account, id)
    if (id) await leaveCircles(deps, account, id)
    await (id ? endQuote(deps, account, id) : regroup(account))
    await (id ? copies.limit(account, id) : copies.limitStored(account))
  })
  const own = shareHandlers(deps, publish)
  const updates = createUpdates(deps, publish, own.view)
  const { requests, task: endingRequests } = createConsentRequests(deps)
  const reader = createPostReader(deps, requests)
  const task = createHomeTask(context, {
    name: 'publishing shares',
    isHome: (account) => delivery.isHome(account),
    watches: ['sharing.due', 'circles.', 'delivery.home', 'people.blocked', 'projects.', 'sharing.words'],
    run: publish,
  })
  const downloads = createDownloads(deps, stopping.signal)
  const receiver = receivePosts(deps, downloads)
  const invited = shareInviteHandlers(deps, { publish, receiver, view: own.view })
  const returnedFiles = createReturnedFiles(deps, stopping.signal)
  reconcilePosts(deps, receiver, createTakeBack(deps, publish, returnedFiles))
  listMixedShares(deps, stopping.signal)
  listWaitingShares(deps)
  listLostText(deps)
  receiveAnswers(deps, publish)
  answerRequests(deps)
  /** A large circle's earlier posts take minutes to queue, and the answer to an invite must not wait for them. */
  const publishForNewcomer = (account: Did): Promise<void> =>
    new Promise((resolve) => {
      const cancel = context.after(NEWCOMER_WAIT_MS, resolve)
      void publish(account).catch(context.failed('publishing shares')).then(cancel).then(resolve)
    })
  circles.onChange(async (account, change) => void (await (change?.isJoin ? publishForNewcomer : publish)(account)))
  services.onImportReport((id, call) => outdatedShares(deps, call, id))
  // A new VIVIM follower gets the latest public posts. Other servers would show old posts as new.
  people.onFollower(async (account, follower) => {
    if (!isDid(follower)) return
    await context.records(account).update(async (batch) => {
      for (const { key } of (await batch.list(progresses, { group: 'public', limit: POSTS_FOR_NEW_FOLLOWER })).items)
        markDue(deps, batch, key)
    })
    await publishForNewcomer(account)
  })

  return {
    // Tasks stop in reverse order, so waits are aborted first.
    tasks: [
      task,
      sendWhenSettled(deps, publish),
      endingRequests,
      downloads.task,
      returnedFiles.task,
      signEarlierShares(deps),
      signSharesAgain(deps),
      ...updates.tasks,
      { stop: () => stopping.abort() },
    ],
    ...events,
    ...reader,
    keepPackage: downloads.keepPackage,
    releasePackage: downloads.releasePackage,
    handlers: withinScope({
      ...own.handlers,
      ...invited,
      'shares.file': async (input, call) => (await import('./outside/file-export.ts')).exportShare(deps, input, call),
      ...restoredShareHandlers(deps),
      ...updates.handlers,
      ...consentHandlers(deps, requests),
      ...reader.handlers,
    }),
    routes: linkRoutes(deps),
    linkedShare: (...input) => linkedShareOf(deps, ...input),
    keepSavedAudiences: (call, id) => keepSavedAudiences(deps, call, id),
    hasViewLimit: async (account, id) => Boolean((await context.records(account).get(shares, id))?.policy.maxViews),
    phoneShare: async (account, id) => (await import('./outside/phone-page.ts')).phoneShareOf(deps, account, id),
    async authorize(account, id, actor, action) {
      const access = await loadAccess(deps, account, id)
      return access ? decide(access.facts, await viewerOf(deps, access, actor), action) : { allowed: false, reason: 'no-policy' }
    },
    restoredShares: (account) => restoredShares(deps, account),
    heldBackup: async (account, id) => {
      const backup = await heldBackup(deps, account)
      return backup && id && !(await loadAccess(deps, account, id))?.isOnRestoreHold ? undefined : backup
    },
    async requireNotHeld(account, id, who) {
      const access = await loadAccess(deps, account, id)
      if (access && (await isHeldFrom(deps, access, who))) throw awaitsConfirmation()
    },
    async recipients(account, id) {
      const access = await loadAccess(deps, account, id)
      if (!access) return []
      const allowed: string[] = []
      for (const who of (await sentTo(context.records(account), id)).keys())
        if (decide(ignoringViews(access), await viewerOf(deps, access, who), 'view').allowed) allowed.push(who)
      return allowed
    },
    async groupsOf(account, id) {
      const access = await loadAccess(deps, account, id)
      return (who) => (access ? circleOf(access, who) : null)
    },
    isCircleMember: async (account, id, who) =>
      (await loadAccess(deps, account, id))?.rosters.some(({ members }) => members.has(who)) ?? false,
    async passesGate(account, id, who) {
      const access = await loadAccess(deps, account, id)
      return !!access && (await passesGate(deps, access, who))
    },
    fellowReaders: (account, post) => fellowReaders(deps, account, post),
    formerReaders: (account, post) => formerReaders(deps, account, post),
    parkWhileJoining: circles.parkWhileJoining,
    readersOf: deps.readers.of,
    addReader: deps.readers.add,
    async isOnWeb(account, id) {
      const share = await context.records(account).get(shares, id)
      return share?.snapshot !== undefined && !share.draft && (share.policy.public || share.policy.link)
    },
    async removeFromWeb(account, id) {
      await removeFromWeb(deps, account, id)
      await publish(account)
    },
    circlesOf: async (account, id) => (await context.records(account).get(shares, id))?.policy.circles ?? [],
    async applyRemoval(account, post) {
      if (post.author !== account) return await receiver.withdraw(account, post.author, post.key, post.revision)
      await leaveCircles(deps, account, post.id)
      await publish(account)
    },
    async revokeAll(account) {
      for (const { key } of await context.records(account).all(shares)) await revokeShare(deps, account, key)
      await publish(account)
      await announce.revokedAll(account)
    },
    async fetchPost(account, author, id) {
      const post = receivedPost(author, await requestOrAsk(delivery, account, author, postFetch, { id }, stopping.signal))
      if (post.id !== id) throw new VivimError('not-found')
      return post
    },
    async publicPosts(account, page) {
      const records = context.records(account)
      const { items, next } = await records.list(progresses, { ...page, group: 'public' })
      const posts = await Promise.all(items.map(({ key }) => visiblePost(deps, account, key, undefined, { skipsHeld: true })))
      return { items: posts.flatMap((post) => post ?? []), next, total: await records.count(progresses, 'public') }
    },
    publicPost: (account, id) => visiblePost(deps, account, id),
    async publicFile(account, id, index) {
      const post = await visiblePost(deps, account, id)
      return post && fileOf(await reader.open(account, post), index)
    },
  }
}
