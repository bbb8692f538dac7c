/** Assembles links that open while their author is off, and guests' replies. See docs/reference/links.md. */
import { createOnce } from '../../base/cache/index.ts'
import type { Feature } from '../../base/feature.ts'
import type { Api } from '../../contract/api/index.ts'
import type { Share } from '../../contract/api/social/shares.ts'
import type { LinkHost, webLinks } from '../../contract/api/social/web-links.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { decoded, type Handlers } from '../../contract/method.ts'
import { findLink, hostedLinkOf, type LinkAddress, usesViewer } from '../../contract/social/links/address.ts'
import { toBase64 } from '../../contract/social/links/cipher.ts'
import type { GuestReply } from '../../contract/social/links/guest-reply.ts'
import { openLink, sendReply } from '../../contract/social/links/reader.ts'
import { postComment, replyFields } from '../../contract/social/links/replies.ts'
import { pageParts } from '../../contract/social/page-parts.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { createLocks } from '../../util/lock.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { LinkedShare } from '../sharing/index.ts'
import type { LinksDeps } from './deps.ts'
import { createGuests } from './guests.ts'
import { createHosts, type HostOffer } from './hosts.ts'
import { hasThread, ownThreadOf, ownThreadRoutes } from './own-thread.ts'
import { chosenHost, hasExpired, isLive, keyOf, mustDelete, type StoredUpload, uploadsByShare } from './store.ts'
import { createUnreadable } from './unreadable.ts'
import { createWatcher } from './watcher.ts'

/** The methods of sharing that can end a hosted link, or that one rules out. */
type Extended = 'shares.edit' | 'shares.follow' | 'shares.revoke' | 'shares.update'

function factsOf({ url, replies, lifetimes, formatter }: HostOffer): Omit<LinkHost, 'viewer'> {
  const longest = lifetimes.at(-1)?.ms ?? Infinity
  const limited = lifetimes.map(({ ms }) => ms).filter(Number.isFinite)
  return {
    url,
    replies,
    lifetime: longest < Infinity ? longest : null,
    lifetimes: limited,
    ...(formatter !== 'markdown' && { plainText: true }),
  }
}

/** Calls that contact a host, for one account. Deleting is never limited. */
const CALLS_PER_HOUR = 240

export function createLinks(
  deps: LinksDeps,
  earlier: Pick<Handlers<Api>, Extended | 'shares.following' | 'shares.get' | 'shares.preview'>,
): Feature<typeof webLinks & Pick<Api, Extended>> {
  const { context, sharing } = deps
  const { clock, random, records, config } = context
  const stopping = new AbortController()
  const hosts = createHosts(deps, stopping.signal)
  const guests = createGuests(deps)
  const unreadable = createUnreadable(deps)
  const watcher = createWatcher(deps, hosts, guests, unreadable)
  const reader = { send: hosts.send, wait: hosts.wait, random, now: () => clock.now() }
  const once = createOnce(context, 'links.retry-key')
  const exclusive = createLocks()
  const mayCall = createRateLimiter(clock, CALLS_PER_HOUR)
  function spendCall(account: Did): void {
    if (!mayCall(account)) throw new VivimError('too-many-requests')
  }

  /** `handedOut` are the uploads whose links people may have. */
  async function find(account: Did, id: string, forOwner = false) {
    const share = await sharing.linkedShare(account, id, { forOwner })
    if (!share) throw new VivimError('not-found')
    const handedOut = (await watcher.uploadsOf(account, id)).filter(({ link }) => link)
    const live = handedOut.findLast((one) => isLive(one, share, clock.now()))
    const isHosted = handedOut.some(({ linkKey }) => linkKey === share.linkKey)
    return { share, handedOut, live, isHosted, mayAnswer: isHosted ? live?.link.replies === true : hasThread(share) }
  }

  const awaitedHosts = (handedOut: readonly StoredUpload[], share: LinkedShare): string[] => [
    ...new Set(handedOut.filter((one) => mustDelete(one, share, clock.now())).map(({ host }) => host)),
  ]

  sharing.onView(async (account, view) => {
    if (!(await watcher.uploadsOf(account, view.id)).some(({ link }) => link)) return view
    const { share, handedOut, live, isHosted } = await find(account, view.id, true)
    const now = clock.now()
    const shown = live ?? handedOut.at(-1)
    if (!shown?.link) return view
    const deletingFrom = awaitedHosts(handedOut, share)
    if (!isHosted && deletingFrom.length === 0) return view
    const { expires, replies, files, invite } = shown.link
    const isEnded = shown.stage === 'deleted' || mustDelete(shown, share, now)
    const state = live ? 'live' : isEnded ? 'ended' : hasExpired(shown, now) ? 'expired' : 'lost'
    const hostedLink = { state, host: shown.host, expires, replies, files, invite: invite !== undefined, deletingFrom } as const
    if (!isHosted || !view.link) return { ...view, hostedLink }
    const { linkWarning: _warning, linkLostAt: _lost, ...rest } = view
    const link = live ? hostedLinkOf({ ...live, secret: live.keys.secret }, config.siteUrl) : null
    return { ...rest, link, reachable: link !== null, hostedLink }
  })
  sharing.onRevokeAll(async (account) => {
    for (const id of (await uploadsByShare(records(account))).keys()) await watcher.settle(account, id)
  })

  async function viewOf(share: string, call: ScopedCall & Parameters<Handlers<Api>['shares.get']>[1]): Promise<Share> {
    const {
      source: _s,
      digest: _d,
      content: _c,
      highlight: _h,
      history: _y,
      ...view
    } = decoded(await earlier['shares.get']({ share }, call))
    return view
  }
  function withViewer(host: Omit<LinkHost, 'viewer'>): LinkHost {
    const site = config.siteUrl
    return { ...host, viewer: new URL(usesViewer(host.url, site) ? site : host.url).host }
  }
  async function hostOf(account: Did) {
    const host = await records(account).get(chosenHost, 'host')
    return { host: host ? withViewer(host) : null }
  }
  function addressIn(text: string): LinkAddress {
    const address = findLink(text)
    if (!address) throw new VivimError('bad-request', 'There is no whole link to a share in that text.')
    return address
  }
  async function refuseIfHosted(account: Did, id: string): Promise<void> {
    if ((await watcher.uploadsOf(account, id)).length > 0 && (await find(account, id)).live)
      throw new VivimError('link-cannot-host')
  }
  /** Waits for the host, so that the answer tells whether the old link still opens. */
  async function afterChange(changed: Share, call: Parameters<typeof viewOf>[1]): Promise<Share> {
    if (!changed.hostedLink) return changed
    await watcher.settle(call.account, changed.id)
    return await viewOf(changed.id, call)
  }

  return {
    // Tasks stop in reverse order, so requests are aborted first.
    tasks: [{ stop: () => deps.http.close() }, ...watcher.tasks, { stop: () => stopping.abort() }],
    routes: ownThreadRoutes(deps, guests),
    handlers: {
      async 'shares.edit'(input, call) {
        if (input.policy?.maxViews && input.policy.link !== false) await refuseIfHosted(call.account, input.share)
        return await afterChange(decoded(await earlier['shares.edit'](input, call)), call)
      },
      'shares.update': async (input, call) => afterChange(decoded(await earlier['shares.update'](input, call)), call),
      async 'shares.follow'(input, call) {
        await refuseIfHosted(call.account, input.share)
        return await earlier['shares.follow'](input, call)
      },
      async 'shares.revoke'(input, call) {
        await earlier['shares.revoke'](input, call)
        await watcher.settle(call.account, input.share)
        return {}
      },

      'web-links.get-host': (_, { account }) => hostOf(account),
      async 'web-links.set-host'({ url }, { account }) {
        spendCall(account)
        const host = url === null ? null : factsOf(await hosts.offerOf(url))
        await records(account).update((batch) => batch.put(chosenHost, 'host', host))
        return await hostOf(account)
      },
      async 'web-links.find-hosts'(_, { account }) {
        spendCall(account)
        return { ...(await hosts.listed()), next: null }
      },
      async 'web-links.suggest-host'({ except }, { account }) {
        spendCall(account)
        return withViewer(factsOf(await hosts.suggest(except)))
      },
      async 'web-links.preview'(input, call) {
        const { content } = decoded(await earlier['shares.preview']({ ...input, nameModel: 'skip' }, call))
        const { formattedPage } = await import('./page.ts')
        const { parts } = await formattedPage({ content, files: [], published: 0 }, 'en', { hasReplies: false, hasFiles: false })
        return pageParts.parse(parts)
      },
      async 'web-links.upload'(input, call) {
        const { account } = call
        spendCall(account)
        await (await find(account, input.share)).share.requireShareable(call)
        const { items } = decoded(await earlier['shares.following']({}, call))
        if (items.some(({ id, ended }) => id === input.share && !ended)) throw new VivimError('link-cannot-host')
        const { uploadShare } = await import('./uploader.ts')
        await exclusive(`${account} ${input.share}`, () => uploadShare(deps, { hosts, watcher }, account, input))
        return await viewOf(input.share, call)
      },
      async 'web-links.check'({ share: id }, call) {
        const { account } = call
        const { failure } = await watcher.settle(account, id)
        if (failure) throw failure
        for (const upload of (await find(account, id)).handedOut) {
          if (upload.stage === 'deleted' || hasExpired(upload, clock.now())) continue
          spendCall(account)
          await watcher.look(account, upload)
        }
        return await viewOf(id, call)
      },
      async 'web-links.deleting'(_, { account }) {
        const items = []
        for (const [id, uploads] of await uploadsByShare(records(account))) {
          const open = uploads.filter((one) => one.link && one.stage !== 'deleted' && !hasExpired(one, clock.now()))
          const share = open.length > 0 && (await sharing.linkedShare(account, id, { forOwner: true }))
          const awaited = share ? awaitedHosts(open, share) : []
          if (share && awaited.length > 0) items.push({ id, conversations: share.conversations, hosts: awaited })
        }
        return { items, next: null }
      },
      async 'web-links.replies'({ share }, { account }) {
        const { share: linked, live, isHosted, mayAnswer } = await find(account, share, true)
        const thread = live ? keyOf(live) : !isHosted && hasThread(linked) ? ownThreadOf(linked) : undefined
        const shown = new Set((thread ? await guests.list(account, thread) : []).map(({ id }) => id))
        const items = (await guests.list(account, share)).map((one) =>
          shown.has(one.id) ? one : { ...one, ended: true as const },
        )
        const skipped = await unreadable.of(account, share)
        const count = skipped.reduce((sum, one) => sum + one.count, 0)
        const isAtHost = live && skipped.some((one) => one.thread === thread)
        const hostPage = isAtHost ? hostedLinkOf({ ...live, secret: live.keys.secret }, undefined) : null
        return { items, next: null, mayAnswer, ...(count > 0 && { unreadable: { count, hostPage } }) }
      },
      'web-links.answer': ({ share: id, text, key }, { account }) =>
        once(account, key, {
          input: { id, text },
          async create(made) {
            const { share, live, mayAnswer } = await find(account, id)
            if (!mayAnswer) throw new VivimError('link-not-ready')
            const { name, handle } = await deps.people.requireProfile(account)
            const draft = { name: name || handle, text }
            const reply: GuestReply = {
              id: toBase32(random(16)),
              by: 'author',
              time: clock.now(),
              ...replyFields(draft.name, text, []),
            }
            if (live) {
              spendCall(account)
              reply.id = await postComment(reader, { ...live, secret: live.keys.secret }, draft, live.keys.privateKey)
            }
            if ((await guests.add(account, id, live ? keyOf(live) : ownThreadOf(share), [reply])).size > 0)
              throw new VivimError('link-thread-full')
            await made(reply.id)
            return reply
          },
          find: async (reply) => (await guests.list(account, id)).find((one) => one.id === reply),
        }),
      async 'web-links.open'({ link }, { account }) {
        spendCall(account)
        const { thread, reply: _reply, files, ...share } = await openLink(reader, addressIn(link))
        // A view may have been spent, so the share is shown even without its thread.
        const { replies, unreadable: skipped } = (await thread().catch(() => undefined)) ?? {}
        return { ...share, files: files.map((bytes) => bytes && toBase64(bytes)), replies, unreadable: skipped }
      },
      async 'web-links.reply'({ link, ...draft }, { account }) {
        spendCall(account)
        return { id: await sendReply(reader, addressIn(link), draft) }
      },
    },
  }
}
