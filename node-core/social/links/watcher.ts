/** Deletes uploads that must end, from whichever computer notices first, and looks for replies from the home node. */
import { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import { createCache } from '../../base/cache/index.ts'
import { createHomeTask } from '../../base/home-task.ts'
import { HOUR } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { decryptComments } from '../../contract/social/links/replies.ts'
import { decryptUpload } from '../../contract/social/links/upload.ts'
import { createLocks } from '../../util/lock.ts'
import type { LinksDeps } from './deps.ts'
import type { Guests } from './guests.ts'
import type { Hosts } from './hosts.ts'
import { nextLook } from './schedule.ts'
import { CHECK_MS, hasExpired, isLive, keyOf, mustDelete, type StoredUpload, uploads, uploadsByShare } from './store.ts'
import type { Unreadable } from './unreadable.ts'

const FIRST_RETRY_MS = 15_000
const LONGEST_RETRY_MS = 6 * HOUR

/** Raise the number when a release can read more comments. Every open link is then checked at once, however long it has been quiet. */
const lookKey = (upload: StoredUpload): string => `2 ${keyOf(upload)}`

const deletion = z.object({ host: z.string(), id: z.string(), deleteToken: z.string().optional() })

export type Watcher = ReturnType<typeof createWatcher>

export function createWatcher({ context, delivery, sharing }: LinksDeps, hosts: Hosts, guests: Guests, unreadable: Unreadable) {
  const { clock, records } = context
  const looks = createCache<number>(context, {
    name: 'links.looked',
    source: 'none',
    subject: 'none',
    time: (time) => time,
    limits: () => ({ items: 10_000, bytes: Infinity }),
  })
  /** By account, for uploads whose deletion has failed. A restart tries again at once. */
  const retries = new Map<Did, Map<string, { at: number; wait: number }>>()
  const exclusive = createLocks()
  const uploadsOf = async (account: Did, share: string) => (await uploadsByShare(records(account))).get(share) ?? []

  const change = (account: Did, upload: StoredUpload, from: StoredUpload['stage'][], to: Partial<StoredUpload>): Promise<void> =>
    withAllowance('protective', () =>
      records(account).update(async (batch) => {
        const current = await batch.get(uploads, keyOf(upload))
        if (current && from.includes(current.stage)) batch.put(uploads, keyOf(upload), { ...current, ...to })
      }),
    )

  /** Stores the upload's new replies. False if the host no longer has it. */
  async function collect(account: Did, upload: StoredUpload): Promise<boolean> {
    const thread = keyOf(upload)
    // Noted first, so that a failure counts as a look too.
    await withAllowance('protective', () => looks.put(account, lookKey(upload), clock.now()))
    const document = await hosts.at(upload.host).read(upload.id)
    if (!document || !upload.keys) return document !== undefined
    const known = new Set((await guests.list(account, thread)).map(({ id }) => id))
    if (document.comments.every(({ id }) => known.has(id))) return true
    // The upload only tells which quotations are real, so the comments are read even if the host has damaged it.
    const { content, author } = (await decryptUpload(upload.keys.secret, document).catch(ignoreErrors('package-invalid'))) ?? {}
    const about = { id: upload.id, author: author?.name || author?.handle || '', units: content?.units ?? [], now: clock.now() }
    const read = await decryptComments(document.comments, { ...upload.keys, ...about }, (id) => known.has(id))
    const refused = await guests.add(account, upload.share, thread, read.replies)
    await unreadable.keep(account, upload, [...read.unreadable, ...document.comments.filter(({ id }) => refused.has(id))])
    return true
  }

  async function look(account: Did, upload: StoredUpload): Promise<void> {
    const isThere = await collect(account, upload)
    // A lost upload keeps its token, because the host may only have had a fault.
    await (isThere ? change(account, upload, ['lost'], { stage: 'live' }) : change(account, upload, ['live'], { stage: 'lost' }))
  }

  /** Deletes an upload, and confirms that by checking that the host no longer serves it. */
  async function deleteAtHost({ host: url, id, deleteToken = '' }: z.output<typeof deletion>): Promise<void> {
    const host = hosts.at(url)
    await host.delete(id, deleteToken).catch(ignoreErrors('link-host-refused'))
    if (await host.read(id)) throw new VivimError('link-host-refused', 'It still serves the upload.')
  }

  delivery.addLastTask({
    type: 'links.delete',
    schema: deletion,
    unconfirmed: async (account) =>
      [...(await uploadsByShare(records(account))).values()]
        .flat()
        .flatMap(({ stage, host, id, deleteToken = '' }) => (stage === 'deleted' ? [] : { host, id, deleteToken })),
    retry: async (upload) => (await deleteAtHost(upload).then(() => true, ignoreErrors())) ?? false,
  })

  /** Deletes an upload. If the upload has expired anyway, the host need not confirm. */
  async function remove(account: Did, upload: StoredUpload): Promise<void> {
    // From now on the link stays ended, even if the share opens again.
    await change(account, upload, ['unchecked', 'live', 'lost'], { stage: 'deleting' })
    try {
      // Also on a retry: the first attempt may not have reached the host.
      if (upload.link?.replies) await collect(account, upload).catch(ignoreErrors())
      await deleteAtHost(upload)
    } catch (error) {
      if (!hasExpired(upload, clock.now())) throw error
    }
    await change(account, upload, ['deleting'], { stage: 'deleted', deleteToken: undefined, keys: undefined })
  }

  /** Deletes what must end of one share. Returns the last failure, and when to come back. `isAsked` skips the wait after a failure. */
  const settle = (account: Did, id: string, isAsked = true): Promise<{ failure?: unknown; next: number }> =>
    exclusive(`${account} ${id}`, async () => {
      const open = (await uploadsOf(account, id)).filter(({ stage }) => stage !== 'deleted')
      // A share that has not synced yet says nothing about its uploads.
      const share = open.length > 0 ? await sharing.linkedShare(account, id) : undefined
      const failed = retries.get(account) ?? new Map<string, { at: number; wait: number }>()
      const result: { failure?: unknown; next: number } = { next: Infinity }
      for (const upload of open) {
        const key = keyOf(upload)
        if (!share) break
        if (mustDelete(upload, share, clock.now()) && (isAsked || (failed.get(key)?.at ?? 0) <= clock.now()))
          await remove(account, upload).then(
            () => failed.delete(key),
            (error: unknown) => {
              const wait = Math.min(LONGEST_RETRY_MS, 2 * (failed.get(key)?.wait ?? FIRST_RETRY_MS / 2))
              retries.set(account, failed.set(key, { at: clock.now() + wait, wait }))
              result.failure = error
            },
          )
        const times = [failed.get(key)?.at, share.expires, upload.stage === 'unchecked' ? upload.created + CHECK_MS : undefined]
        result.next = Math.min(result.next, ...times.map((time) => (time && time > clock.now() ? time : Infinity)))
      }
      return result
    })

  async function lookIfDue(account: Did, upload: StoredUpload): Promise<number> {
    const share = upload.stage === 'live' && upload.link?.replies && (await sharing.linkedShare(account, upload.share))
    if (!share || !isLive(upload, share, clock.now())) return Infinity
    const due = async (): Promise<number> =>
      nextLook({
        ...upload.link,
        active: Math.max(upload.created, await guests.lastArrival(account, keyOf(upload))),
        last: (await looks.get(account, lookKey(upload))) ?? upload.created,
      })
    if ((await due()) <= clock.now()) await look(account, upload).catch(ignoreErrors())
    return await due()
  }

  const deleting = createHomeTask(context, {
    name: 'deleting hosted links',
    isHome: async () => true,
    watches: ['links.', 'sharing.'],
    async run(account) {
      let next = Infinity
      // While a revoked device's changes wait, only a revoked share can be read. The commit that ends the wait runs this again.
      for (const id of (await uploadsByShare(records(account))).keys())
        next = Math.min(next, (await settle(account, id, false).catch(ignoreErrors('unavailable')))?.next ?? Infinity)
      return next
    },
  })
  /** Apart from deleting, so that a slow host does not delay a revocation. */
  const looking = createHomeTask(context, {
    name: 'looking for guests’ replies',
    isHome: (account) => delivery.isHome(account),
    watches: ['links.', 'delivery.home'],
    async run(account) {
      let next = Infinity
      for (const upload of [...(await uploadsByShare(records(account))).values()].flat())
        next = Math.min(next, await lookIfDue(account, upload))
      return next
    },
  })

  return {
    tasks: [deleting, looking, { closeAccount: ({ did }: { did: Did }) => void retries.delete(did) }],
    uploadsOf,
    settle,
    look,
    change,
  }
}
