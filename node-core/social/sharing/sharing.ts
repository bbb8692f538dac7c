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
import { circleOf, ignoringViews, loadAccess, passesGate, viewerOf } from './access.ts'
import { sendWhenSettled } from './awaited-members.ts'
import { consentHandlers, receiveAnswers } from './consent.ts'
import { createConsentRequests } from './consent-requests.ts'
import type { SharingDeps, SharingServices } from './deps.ts'
import { createDownloads } from './downloads.ts'
import { signEarlierShares } from './earlier-shares.ts'
import { removeFromWeb, revokeShare } from './editor.ts'
import { createPostEvents } from './events.ts'
import { shareHandlers } from './handlers.ts'
import { createIncompleteShares } from './incomplete.ts'
import { shareInviteHandlers } from './invited.ts'
import { linkedShareOf } from './linked.ts'
import { postFetch } from './messages.ts'
import { listMixedShares } from './other-branch.ts'
import { outdatedShares } from './outdated.ts'
import { createPackageReader, fileOf, readBlob } from './packages.ts'
import { fellowReaders, formerReaders, reconcilePosts } from './passing-on.ts'
import { createPublisher, markDue } from './publisher.ts'
import { createRegrouping, endQuote, withQuoteRemoval } from './quotes.ts'
import { createPostReader } from './reader.ts'
import { createReaders } from './readers.ts'
import { receivedPost, receivePosts } from './receive.ts'
import { sentTo } from './recipients.ts'
import { restoredLinkHandlers } from './restored-links.ts'
import { createTakeBack } from './returned.ts'
import { createReturnedFiles } from './returned-files.ts'
import { decide } from './rules.ts'
import { keepSavedAudiences } from './saved-copies.ts'
import { answerRequests, linkRoutes } from './serve.ts'
import { signSharesAgain } from './sign-again.ts'
import { progresses, shares } from './store.ts'
import type { Sharing } from './types.ts'
import { createApplyRestrictions } from './unapplied.ts'
import { createAdditions } from './updates/additions.ts'
import { createUpdates } from './updates/handlers.ts'
import { createUnchanged } from './updates/unchanged.ts'
import { visiblePost } from './visible.ts'
import { listWaitingShares } from './waiting.ts'
import { withinScope } from './within-scope.ts'

const NEWCOMER_WAIT_MS = 3000

export function createSharing(
  context: SharingDeps['context'],
  services: SharingServices,
): Sharing &
  Feature<typeof methods & typeof shareUpdates & typeof shareInvites & typeof posts & typeof consents & typeof restoredLinks> {
  const { delivery, circles, people } = services
  const { announce, ...events } = createPostEvents()
  const additions = createAdditions({ context, delivery }, (account, blob) => readBlob({ context }, account, blob))
  const incomplete = createIncompleteShares(context)
  const base: SharingDeps = {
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
  const openPackage: SharingDeps['openPackage'] = createPackageReader(base, stopping.signal)
  const regroup = createRegrouping(base)
  const deps: SharingDeps = { ...base, announce: withQuoteRemoval(base, openPackage, regroup) }
  const applyRestrictions = createApplyRestrictions(deps, stopping.signal)
  const publish = createPublisher(deps, { regroup, end: (account, id) => endQuote(deps, openPackage, account, id) })
  const own = shareHandlers(deps, openPackage, publish)
  const updates = createUpdates(deps, openPackage, publish, own.view)
  const { requests, task: endingRequests } = createConsentRequests(deps)
  const reader = createPostReader(deps, openPackage, requests)
  const task = createHomeTask(context, {
    name: 'publishing shares',
    isHome: (account) => delivery.isHome(account),
    watches: ['sharing.due', 'circles.', 'delivery.home', 'people.blocked', 'projects.', 'sharing.words'],
    run: publish,
  })
  const downloads = createDownloads(deps, openPackage, stopping.signal)
  const receiver = receivePosts(deps, downloads)
  const invited = shareInviteHandlers(deps, { open: openPackage, publish, receiver, view: own.view })
  const returnedFiles = createReturnedFiles(deps, openPackage, stopping.signal)
  reconcilePosts(deps, receiver, createTakeBack(deps, openPackage, publish, returnedFiles))
  listMixedShares(deps, openPackage, stopping.signal)
  listWaitingShares(deps)
  receiveAnswers(deps, publish)
  answerRequests(deps)
  /** A large circle's earlier posts take minutes to queue, and the answer to an invite must not wait for them. */
  const publishForNewcomer = (account: Did): Promise<void> =>
    new Promise((resolve) => {
      const cancel = context.after(NEWCOMER_WAIT_MS, resolve)
      void publish(account).catch(context.failed('publishing shares')).then(cancel).then(resolve)
    })
  circles.onChange(async (account, change) => void (await (change?.isJoin ? publishForNewcomer : publish)(account)))
  services.onImportReport((id, call) => outdatedShares(deps, openPackage, call, id))
  // A new VIVIM follower gets the latest public posts. Other servers would show old posts as new.
  people.onFollower(async (account, follower) => {
    if (!isDid(follower)) return
    await context.records(account).update(async (batch) => {
      for (const { key } of (await batch.list(progresses, { group: 'public', limit: 10 })).items) markDue(deps, batch, key)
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
      ...restoredLinkHandlers(deps),
      ...updates.handlers,
      ...consentHandlers(deps, requests),
      ...reader.handlers,
    }),
    routes: linkRoutes(deps),
    linkedShare: (...input) => linkedShareOf(deps, openPackage, ...input),
    keepSavedAudiences: (call, id) => keepSavedAudiences(deps, call, id),
    hasViewLimit: async (account, id) => Boolean((await context.records(account).get(shares, id))?.policy.maxViews),
    phoneShare: async (account, id) => (await import('./file/phone-page.ts')).phoneShareOf(deps, openPackage, account, id),
    async authorize(account, id, actor, action) {
      const access = await loadAccess(deps, account, id)
      return access ? decide(access.facts, await viewerOf(deps, access, actor), action) : { allowed: false, reason: 'no-policy' }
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
      const posts = await Promise.all(items.map(({ key }) => visiblePost(deps, account, key)))
      return { items: posts.flatMap((post) => post ?? []), next, total: await records.count(progresses, 'public') }
    },
    publicPost: (account, id) => visiblePost(deps, account, id),
    async publicFile(account, id, index) {
      const post = await visiblePost(deps, account, id)
      return post && fileOf(await reader.open(account, post), index)
    },
  }
}
