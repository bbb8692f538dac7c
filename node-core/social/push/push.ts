/** Sends Web Push notifications (RFC 8030, 8291 and 8292). Nothing is sent until a browser has subscribed. */
import { ECDH, hash } from 'node:crypto'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { type PushKind, type PushPayload, type push, pushKind } from '../../contract/api/social/push.ts'
import { backoff } from '../../contract/backoff.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { API_TOKEN_SESSION, type Input } from '../../contract/method.ts'
import type { HttpClient } from '../../ports/web.ts'
import { createLocks } from '../../util/lock.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Notice, Notifications } from '../notifications/index.ts'
import type { People } from '../people/index.ts'
import { createVapidTokens, vapidSubject } from './vapid.ts'

/** `owner` is a paired device, or a session from a sign-in link. `refused` is the status of a refused last push. */
type Subscription = Input<(typeof push)['push.subscribe']> & { owner: string; created: number; refused?: number | undefined }

interface PushDeps {
  http: Pick<HttpClient, 'check' | 'request'> & { close(): void }
  notifications: Pick<Notifications, 'onNotice' | 'unreadCount'>
  people: Pick<People, 'person'>
  publicUrl(): string | undefined
  /** Whether the device or session is still signed in. */
  isSignedIn(account: Did, owner: string): boolean
}

const MAX_SUBSCRIPTIONS = 20
const PUSHES_PER_SENDER_AND_HOUR = 60
const PUSHES_PER_HOUR = 600
/** A message that is read in an open window within this time needs no push. */
const READ_DELAY_MS = 2000
const ATTEMPTS = 4
const RETRY_DELAYS = { first: 10_000, most: 300_000 }
/** Every push has this size, so its length tells the push service nothing. */
const PAYLOAD_BYTES = 2048
const lifetimeSeconds: Record<PushKind, number> = { message: 86_400, reply: 86_400, mention: 86_400, share: 86_400, call: 45 }
const screens: Record<PushKind, string> = {
  message: 'messages',
  call: 'messages',
  reply: 'post',
  mention: 'post',
  share: 'circles',
}

const loadWebPush = () => import('web-push')
const shorten = (text: string, length: number): string =>
  text
    .replaceAll(/\p{Cc}+/gu, ' ')
    .slice(0, length)
    .toWellFormed()

function ownerOf({ session, device }: { session?: string | undefined; device?: Did | undefined }): string {
  if (!session || session.startsWith(API_TOKEN_SESSION))
    throw new VivimError('forbidden', 'Only a signed-in browser can get pushes.')
  return device ?? session
}

export function createPush(
  context: ContextWith<'accounts' | 'clock' | 'config' | 'failed' | 'scheduler' | 'storage'>,
  { http, notifications, people, publicUrl, isSignedIn }: PushDeps,
): Feature<typeof push> {
  const { clock } = context
  const tasks = context.scheduler.scope('sending a push')
  const exclusive = createLocks()
  const tokenFor = createVapidTokens(clock)
  const mayPushFrom = createRateLimiter(clock, PUSHES_PER_SENDER_AND_HOUR)
  const mayPush = createRateLimiter(clock, PUSHES_PER_HOUR)
  const subscriptions = createCache<Subscription>(context, {
    name: 'push.subscription',
    source: 'none',
    subject: 'none',
    time: ({ created }) => created,
    limits: () => ({ items: MAX_SUBSCRIPTIONS, bytes: Infinity }),
  })
  const vapidKeys = createCache<{ publicKey: string; privateKey: string }>(context, {
    name: 'push.key',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 1, bytes: Infinity }),
  })
  const keysOf = (account: Did) =>
    exclusive(account, async () => {
      const stored = await vapidKeys.get(account, '')
      const keys = stored ?? (await loadWebPush()).generateVAPIDKeys()
      if (!stored) await vapidKeys.put(account, '', keys)
      return keys
    })
  const listOf = async (account: Did) => (await subscriptions.list(account, { limit: MAX_SUBSCRIPTIONS })).items

  async function payloadOf(account: Did, kind: PushKind, notice: Notice, { content, titles }: Subscription) {
    const { from } = notice
    // One push stands for all of a circle's unread posts, so it shows none of them.
    const circle = kind === 'share' ? notice.circle : undefined
    const { subject, text } = circle ? { subject: circle.id, text: '' } : notice
    const path = subject ? `/${screens[kind]}/${encodeURIComponent(subject)}` : '/messages'
    const label = titles[kind] ?? 'VIVIM'
    // A guest could choose a friend's name.
    const isNamed = content && notice.guest === undefined
    const payload: PushPayload = {
      title: shorten(isNamed ? (circle ?? (await people.person(account, from))).name : label, 100),
      body: content ? shorten(text || label, 200) : '',
      path: path.length < 200 ? path : '/notifications',
      tag: hash('sha256', `${kind} ${subject ?? from}`).slice(0, 16),
      unread: await notifications.unreadCount(account),
    }
    const padded = Buffer.alloc(PAYLOAD_BYTES, ' ')
    padded.write(JSON.stringify(payload))
    return padded
  }

  /** Returns false if it is worth trying again. */
  async function send(account: Did, kind: PushKind, notice: Notice, subscription: Subscription): Promise<boolean> {
    const { endpoint, p256dh, auth, host, owner } = subscription
    const { headers, body } = (await loadWebPush()).generateRequestDetails(
      { endpoint, keys: { p256dh, auth } },
      await payloadOf(account, kind, notice, subscription),
      { TTL: lifetimeSeconds[kind], urgency: 'high' },
    )
    const authorization = await tokenFor(
      endpoint,
      vapidSubject(endpoint, host, context.config.siteUrl, publicUrl()),
      await keysOf(account),
    )
    const sent = Object.entries({ ...headers, authorization }).filter(([name]) => name !== 'Content-Length')
    try {
      const { status } = await http.request(endpoint, {
        body,
        headers: Object.fromEntries(sent.map(([name, value]) => [name.toLowerCase(), String(value)])),
        limit: 16_384,
        signal: tasks.signal,
      })
      if (status === 429 || status >= 500) return false
      const current = await subscriptions.get(account, owner)
      if (current?.endpoint !== endpoint) return true
      const refused = status >= 300 ? status : undefined
      if (status === 404 || status === 410) await subscriptions.delete(account, owner)
      else if (refused !== current.refused) await subscriptions.put(account, owner, { ...current, refused })
      return true
    } catch (error) {
      if (!isVivimError(error)) throw error
      return !error.retryable
    }
  }

  let count = 0
  function plan(account: Did, kind: PushKind, notice: Notice, owner: string, isUnread: () => Promise<boolean>): void {
    const key = String(count++)
    const attempt = (number: number) => async () => {
      if (!context.accounts().some(({ did }) => did === account)) return
      const subscription = await subscriptions.get(account, owner)
      if (!subscription || !(await isUnread())) return
      if (!isSignedIn(account, owner)) return await subscriptions.delete(account, owner)
      const isDone = await send(account, kind, notice, subscription).catch(context.failed('sending a push'))
      if (isDone === false && kind !== 'call' && number < ATTEMPTS)
        tasks.later(key, backoff(RETRY_DELAYS, number), attempt(number + 1))
    }
    tasks.soon(key, kind === 'call' ? 0 : READ_DELAY_MS, attempt(1))
  }

  notifications.onNotice((account, notice, isUnread) => {
    const { data: kind } = pushKind.safeParse(notice.kind === 'guest-reply' ? 'reply' : notice.kind)
    if (!kind || (kind === 'share' && (!notice.circle || notice.earlier))) return
    tasks.run(String(count++), async () => {
      const all = context.accounts().some(({ did }) => did === account) ? await listOf(account) : []
      if (all.length === 0 || !mayPushFrom(account, notice.from) || !mayPush(account, kind)) return
      for (const { owner } of all) plan(account, kind, notice, owner, isUnread)
    })
  })

  return {
    async stop() {
      await tasks.stop()
      http.close()
    },
    handlers: {
      async 'push.get'(_, call) {
        const own = await subscriptions.get(call.account, ownerOf(call))
        const { publicKey } = await keysOf(call.account)
        return { publicKey, subscription: own ? { endpoint: own.endpoint, content: own.content, refused: own.refused } : null }
      },
      async 'push.subscribe'(input, call) {
        const { account } = call
        const owner = ownerOf(call)
        try {
          ECDH.convertKey(input.p256dh, 'prime256v1', 'base64url')
          new URL(`https://${input.host}`)
        } catch {
          throw new VivimError('bad-request', 'The subscription’s key or host is not valid.')
        }
        await http.check(input.endpoint)
        // A browser that signs in again keeps its endpoint.
        for (const other of await listOf(account))
          if (other.endpoint === input.endpoint) await subscriptions.delete(account, other.owner)
        await subscriptions.put(account, owner, { ...input, owner, created: clock.now() })
        return {}
      },
      async 'push.unsubscribe'(_, call) {
        await subscriptions.delete(call.account, ownerOf(call))
        return {}
      },
    },
  }
}
