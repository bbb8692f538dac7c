/** Other people's profiles: look-up, caching and background refresh. */

import { createSharedCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import { MAX_NAME_LENGTH } from '../../contract/api/social/people.ts'
import { DAY } from '../../contract/durations.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { takesPublic } from '../../contract/social/actor-kind.ts'
import type { Person } from '../../contract/social/person.ts'
import { answerMessage, type Delivery, inviterIn, isDid, requestOrAsk } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { followers, following, keptProfiles } from './collections.ts'
import { createHandles, type HandlesContext } from './handles.ts'
import { profileMessage, profileRequest } from './messages.ts'
import { shownProfile } from './restore-hold.ts'
import { cleanProfile, hostOf, personOf, publicProfile } from './rules.ts'
import type { KnownProfile, RemoteProfile } from './types.ts'

const FRESH_MS = DAY
const TIMEOUT_MS = 8000
const MAX_WAITING_REFRESHES = 200
const REFRESH_LANES = 4

interface Seen {
  id: string
  profile: KnownProfile
  stored: number
  /** When the profile and its address were last checked at their source. */
  checked: number
}
interface Stored {
  profile: KnownProfile | undefined
  checked: number
}
export interface DirectoryDeps {
  delivery: Pick<
    Delivery,
    'heldBackup' | 'on' | 'request' | 'requestLater' | 'resolve' | 'seemsOffline' | 'isHome' | 'profileUrl'
  >
  fediverse: {
    profile(account: Did, actor: string): Promise<RemoteProfile>
    addressHost(actor: string, handle: string): Promise<string>
    identify(account: Did, url: string): Promise<string>
  }
}
export type Directory = Omit<ReturnType<typeof createDirectory>, 'start' | 'stop'>

export function createDirectory(
  context: ContextWith<'after' | 'clock' | 'config' | 'failed' | 'random' | 'records' | 'sharedRows' | 'storage'> &
    HandlesContext,
  { delivery, fediverse }: DirectoryDeps,
) {
  const { records, clock } = context
  const seen = createSharedCache<Seen>(context, {
    name: 'people.seen',
    source: 'none',
    // Most writes only note when a profile was seen, so `remember` announces the person.
    subject: 'none',
    keyOf: ({ id }) => id,
    isMinor: true,
    time: ({ stored }) => stored,
    groups: ({ id, profile }) => (profile.host ? [personOf(id, profile).handle.toLowerCase()] : []),
    limits: () => ({ items: 20_000, bytes: 32 * 1024 * 1024 }),
  })
  const exclusive = createLocks()
  const mayRefresh = createRateLimiter(clock, 4)
  const mayLog = createRateLimiter(clock, 300)
  const refreshing = new Map<string, Promise<void>>()
  const stopping = new AbortController()
  let started = false

  const accountByHandle = createHandles(context)
  /** Answers for this server's own addresses without the network, because many servers cannot reach their public address. */
  async function locate(account: Did, who: string, signal?: AbortSignal): ReturnType<Delivery['resolve']> {
    const origin = delivery.profileUrl()
    const [, name, host] = /^@?([^@/]+)@([^@/]+)$/.exec(who.trim().toLowerCase()) ?? []
    if (!origin || !name || host !== new URL(origin).host) return await delivery.resolve(account, who, signal)
    const local = await accountByHandle(name)
    // Another process of a cluster may hold the account. The request to it stays inside the cluster.
    if (!local && context.config.databaseUrl) return await delivery.resolve(account, who, signal)
    if (!local || !(await delivery.isHome(local))) throw new VivimError('not-found', 'Nobody on this server has that handle.')
    return { ...(await delivery.resolve(account, `${origin}/actor/${local}`, signal)), handle: `${name}@${host}` }
  }

  const stored = async (account: Did, id: string): Promise<Stored> =>
    newest(await seen.get(account, id), (await records(account).get(keptProfiles, id))?.profile)

  /** `verified` is the result of checking the address. Without it, the host stays only while the handle is unchanged. */
  const remember = (account: Did, id: string, given: RemoteProfile, verified?: { host: string | undefined }): Promise<void> =>
    exclusive(`${account} ${id}`, async () => {
      const { profile: before, checked } = await stored(account, id)
      if (before && before.updated > given.updated && !verified) return
      const clean = cleanProfile(given)
      const same = before?.handle === clean.handle
      const host = verified?.host ?? (same && !verified ? before?.host : hostOf(id))
      const profile = { ...clean, host }
      const now = clock.now()
      await seen.put(account, id, { id, profile, stored: now, checked: verified ? now : same ? checked : 0 })
      if (fingerprint(before) !== fingerprint(profile)) context.changes.announce(account, [{ kind: 'person', id }])
      const kept = await records(account).get(keptProfiles, id)
      if (kept && fingerprint(kept.profile) !== fingerprint(profile) && (await delivery.isHome(account)) && mayLog(account))
        await records(account).update((batch) => batch.put(keptProfiles, id, { profile }))
    })

  async function noteInviter(account: Did, text: string): Promise<void> {
    const { account: id, handle } = inviterIn(text) ?? {}
    // A name from a file or a member list is better than a link's handle.
    if (!id || !handle || id === account || (await stored(account, id)).profile) return
    // Every real profile is newer, so it replaces this one and is never replaced by it.
    await remember(account, id, { handle, name: '', bio: '', updated: 0 })
  }

  /** `address` is a `name@host` that is already known to lead to `id`. */
  async function download(account: Did, id: string, address?: string): Promise<void> {
    if (!isDid(id)) {
      const profile = await fediverse.profile(account, id)
      const host = await fediverse.addressHost(id, profile.handle).catch(unreachable)
      return await remember(account, id, profile, { host: host ?? (await stored(account, id)).profile?.host ?? hostOf(id) })
    }
    const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(TIMEOUT_MS)])
    // Only an unknown name is worth a mail. Its owner announces changes to followers.
    const isKnown = ((await stored(account, id)).profile?.updated ?? 0) > 0
    const profile = cleanProfile(
      await (isKnown
        ? delivery.request(account, id, profileRequest, {}, signal)
        : requestOrAsk(delivery, account, id, profileRequest, {}, signal)),
    )
    // The person claims the address, and its host has to agree.
    const host = hostOf(profile.url)
    const claim = `${profile.handle}@${host}`
    const confirmed = host && (claim === address || (await locate(account, claim, signal).catch(unreachable))?.id === id)
    await remember(account, id, profile, { host: confirmed ? host : undefined })
  }

  /** Refreshes run in a few lanes after a random delay, so that a flood of new names causes no burst of requests. */
  function refreshLater(account: Did, id: string): void {
    const key = `${account} ${id}`
    if (!started || refreshing.has(key) || refreshing.size >= MAX_WAITING_REFRESHES || !mayRefresh(account, id)) return
    const [delay = 0, lane = 0] = context.random(2)
    const done = exclusive(`lane ${lane % REFRESH_LANES}`, async () => {
      if (started) await new Promise<void>((resolve) => context.after(delay, resolve))
      if (started) await download(account, id).catch(unreachable)
    })
    const report = (error: unknown): void => (started ? context.failed('refreshing a profile')(error) : undefined)
    refreshing.set(
      key,
      done.catch(report).finally(() => refreshing.delete(key)),
    )
  }

  async function profile(account: Did, id: string): Promise<KnownProfile | undefined> {
    if (id === account) {
      const own = await shownProfile({ context, delivery }, account)
      return own && publicProfile(own, delivery.profileUrl())
    }
    return refreshed(account, id, await stored(account, id))
  }
  function refreshed(account: Did, id: string, found: Stored): KnownProfile | undefined {
    if (found.checked < clock.now() - FRESH_MS && takesPublic(id)) refreshLater(account, id)
    return found.profile
  }

  /** Finds a contact by a handle without a host, or by display name. Errors: `not-found`, `bad-request` if several match. */
  async function byName(account: Did, who: string): Promise<string | undefined> {
    // Text with a dot and no leading @ is a domain. A contact must not capture it by choosing it as a name.
    if (!/^(@[^@:/]+|[^@:/.]+)$/.test(who) || who.length > MAX_NAME_LENGTH + 1) return undefined
    const wanted = who.replace(/^@/, '').toLowerCase()
    const contacts = [...(await records(account).all(following)), ...(await records(account).all(followers))]
    const found: string[] = []
    for (const id of new Set(contacts.map(({ key }) => key))) {
      const { profile: known } = await stored(account, id)
      if (known?.handle.toLowerCase() === wanted || known?.name.toLowerCase() === wanted) found.push(id)
    }
    if (found.length > 1) throw new VivimError('bad-request', 'Several of your contacts have that name.')
    if (!found[0]) throw new VivimError('not-found', 'None of your contacts has that name.')
    return found[0]
  }

  async function resolve(account: Did, who: string, refresh = false): Promise<string> {
    const contact = await byName(account, who)
    if (contact) return contact
    if (!takesPublic(who)) {
      if (!(await stored(account, who)).profile) throw new VivimError('not-found')
      return who
    }
    // An inviter who has not answered has no card to look up, and can be written to all the same.
    if (!refresh && isDid(who) && (await records(account).get(following, who))?.state === 'pending') return who
    const { id, handle } = await locate(account, who).catch(async (error: unknown) => {
      // A known address still works while its node is offline.
      const known = isVivimError(error, 'peer-unreachable') && (await byAddress(account, who))
      if (!known) throw error
      return { id: known, handle: undefined }
    })
    if (id === account) return id
    await noteInviter(account, who)
    const found = await stored(account, id)
    if (!refresh && found.checked > 0) return id
    // No action waits for a dial just to refresh a profile.
    const isKnown = !refresh && who === id && (found.profile?.updated ?? 0) > 0
    if (isDid(id) && !handle && (isKnown || (await delivery.seemsOffline(account, id)))) {
      refreshLater(account, id)
      return id
    }
    // A VIVIM account may be asleep, but a URL without an actor document names nobody.
    if (isDid(id) || found.profile)
      return await download(account, id, handle).then(
        () => id,
        (error) => unreachable(error) ?? id,
      )
    const actor = await fediverse.identify(account, id)
    await download(account, actor)
    return actor
  }

  const byAddress = async (account: Did, who: string): Promise<string | undefined> =>
    (await seen.list(account, { group: who.replace(/^@/, '').toLowerCase(), limit: 1 })).items[0]?.id

  delivery.on(answerMessage, async ({ account, from, body }) => {
    if (body.type === profileRequest.type && mayRefresh(account, `answer ${from}`))
      await download(account, from).catch(unreachable)
  })
  delivery.on(profileMessage, ({ account, from, body: { proof: _proof, ...profile } }) => remember(account, from, profile))

  return {
    profile,
    remember,
    noteInviter,
    resolve,
    person: async (account: Did, id: string) => personOf(id, await profile(account, id)),
    /** Unlike `person`, it never refreshes the profile. */
    storedName: async (account: Did, id: string) => personOf(id, (await stored(account, id)).profile).name,
    /** Like `person`, in two queries, for people other than the account. */
    async others(account: Did, ids: readonly string[]): Promise<Person[]> {
      const [cached, kept] = await Promise.all([seen.getMany(account, ids), records(account).getMany(keptProfiles, ids)])
      return ids.map((id, n) => personOf(id, refreshed(account, id, newest(cached[n], kept[n]?.profile))))
    },
    onProfile: (listener: (account: number, id?: string) => void): void => seen.onChange(listener),
    /** Like `resolve`, but uses the network only for an unknown person. Error: `bad-request` for the account itself. */
    async other(account: Did, who: string): Promise<string> {
      const known = isDid(who) || (await records(account).get(keptProfiles, who)) || (await seen.get(account, who))
      const id = known ? who : ((await byAddress(account, who)) ?? (await resolve(account, who)))
      if (id === account) throw new VivimError('bad-request', 'That is your own account.')
      return id
    },
    async keep(batch: RecordBatch, account: Did, id: string): Promise<void> {
      if (id !== account && !(await batch.get(keptProfiles, id)))
        batch.put(keptProfiles, id, { profile: await profile(account, id) })
    },
    start(): void {
      started = true
    },
    stop(): void {
      started = false
      stopping.abort()
    },
  }
}

const newest = (cached: Seen | undefined, kept: KnownProfile | undefined): Stored => ({
  profile: kept && kept.updated > (cached?.profile.updated ?? -1) ? kept : cached?.profile,
  checked: cached?.checked ?? 0,
})

const fingerprint = (profile: KnownProfile | undefined): string =>
  JSON.stringify(profile ?? null, ['handle', 'host', 'name', 'bio', 'avatar', 'url'])

/** Ignores another node's failure or timeout. */
export function unreachable(error: unknown): undefined {
  if (!isVivimError(error) && !(error instanceof DOMException)) throw error
  return undefined
}
