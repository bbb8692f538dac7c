/** Wraps the client so that social reads fall back to the copies, and actions to the queue. Screens call it as they would the node. */
import { drafts } from '../../../node-core/contract/api/social/drafts.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { isVivimError, VivimError } from '../../../node-core/contract/errors.ts'
import type { Method, Output } from '../../../node-core/contract/method.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { recentMap } from '../../app/recent-map.ts'
import type { Client } from '../../client.ts'
import { fallbackTimeoutMs } from '../fallback.ts'
import { notCached } from '../reads.ts'
import { requestTimeoutMs, withTimeout } from '../timeout.ts'
import { type Action, type ActionKind, actionMethods, isDue, isEarlyDraft, perform, subjectOf } from './actions.ts'
import { type Copies, copyId } from './copies.ts'
import { messageOf, overlays, replyOf } from './overlay.ts'
import { markSent, type Queue } from './queue.ts'
import { createSocialReads } from './reads.ts'
import { EARLY, unsentMark } from './unsent.ts'

export interface SocialClientDeps {
  readonly copies: Copies
  readonly queue: Queue
  readonly capabilities: readonly string[]
  /** The ids of stored actions whose first request is still running. They do not count as waiting. */
  readonly sending: Set<string>
  self(): Promise<Person | undefined>
  now(): number
  newId(): string
  isAway(): boolean
  /** Whether a read should be answered from its copy if it has one. The caller has it repeated later. */
  takesCopyFirst(): boolean
  /** The node did not answer. */
  missed(): void
  /** Runs a write, and erases cached content if it does not fit. */
  withRoom(write: () => Promise<void>): Promise<void>
  /** The list of unsent actions has changed. */
  queued(action: Action): Promise<void>
  opened(post: string): void
}
type Input = Readonly<Record<string, unknown>>

const MAX_FEED_CURSORS = 500
const kindOf = new Map(Object.entries(actionMethods).map(([kind, method]) => [method as Method, kind as ActionKind]))

export function withSocialCopies(base: Client, deps: SocialClientDeps): Client {
  const { copies, queue, sending, isAway } = deps

  async function withActions<T>(method: Method, input: object, answer: T, applies: (action: Action) => boolean): Promise<T> {
    const apply = answer && overlays.get(method)
    const actions = apply ? (await queue.all().catch(() => [])).filter(applies) : []
    const self = actions.length > 0 && (await deps.self())
    if (!apply || !self) return answer
    return actions.reduce<T>((result, action) => apply(result, action, self, input as Input) as T, answer)
  }
  const get: Copies['get'] = async (method, input) =>
    withActions(method, input, await copies.get(method, input), ({ refused }) => !refused)
  const feedPages = recentMap<readonly string[]>(MAX_FEED_CURSORS)
  const reads = createSocialReads(get, feedPages.get)
  function noteFeedPage({ items, next, ids = items.map(({ id }) => id) }: Output<(typeof feed)['feed.list']>): void {
    if (next) feedPages.set(next, ids)
  }

  /** A slow request is given up only if there is a copy. Opening a post with a view limit, for one, must not be cut short. */
  async function read<T>(ask: (signal: AbortSignal) => Promise<T>, kept: () => Promise<T | undefined>, signal?: AbortSignal) {
    const first = deps.takesCopyFirst() ? await kept().catch(() => undefined) : undefined
    if (first !== undefined) return first
    if (!isAway()) {
      const late = new AbortController()
      const timer = setTimeout(async () => (await kept().catch(() => undefined)) && late.abort(), fallbackTimeoutMs)
      try {
        return await ask(AbortSignal.any([late.signal, ...(signal ? [signal] : [])]))
      } catch (error) {
        if (signal?.aborted || !(late.signal.aborted || isVivimError(error, 'unavailable'))) throw error
        deps.missed()
      } finally {
        clearTimeout(timer)
      }
    }
    const copy = await kept()
    if (copy === undefined) throw notCached()
    return copy
  }

  /** Stands in for the node's answer. Screens use the result of a message or reply, and reload after other actions. */
  async function resultOf(action: Action): Promise<object> {
    const self = await deps.self()
    if (self && action.kind === 'message') return messageOf(action, self)
    if (self && action.kind === 'reply') return replyOf(action, self)
    return unsentMark
  }

  /** The action is stored before the request, so closing the app while the request hangs loses nothing. */
  async function act(kind: ActionKind, given: Input, body?: string, signal?: AbortSignal): Promise<unknown> {
    const id = deps.newId()
    const input = actionMethods[kind].input.safeParse(kind === 'message' || kind === 'reply' ? { key: id, ...given } : given)
    if (!input.success) throw new VivimError('bad-request', input.error.issues[0]?.message)
    const action = { id, kind, input: input.data, body, time: deps.now() } as Action
    const earlier = (await queue.all().catch(() => [])).filter((one) => subjectOf(one) === subjectOf(action))
    const replaced = kind === 'draft' || kind === 'save' ? earlier : []
    if (isEarlyDraft(action)) {
      await (given['text'] ? deps.withRoom(() => queue.add(action, replaced)) : queue.remove(replaced))
      await deps.queued(action)
      return unsentMark
    }
    const mustWait = isAway() || earlier.some((one) => isDue(one) && !sending.has(one.id))
    sending.add(id)
    try {
      // A device that cannot store the action can still send it.
      const [stored] = await Promise.allSettled([deps.withRoom(() => queue.add(action, replaced))])
      if (!mustWait)
        try {
          const patience = kind === 'paste' || kind === 'save' ? requestTimeoutMs : fallbackTimeoutMs
          const answer = await withTimeout(patience, signal, (limited) => perform(base, action, limited))
          if (stored.status === 'fulfilled') await markSent(queue, action)
          if (replaced.length > 0) await deps.queued(action)
          return answer
        } catch (error) {
          if (!isVivimError(error, 'unavailable')) {
            await queue.remove([action])
            throw error
          }
          deps.missed()
        }
      if (stored.status === 'rejected') throw stored.reason
    } finally {
      sending.delete(id)
    }
    await deps.queued(action)
    return await resultOf(action)
  }

  /** Takes an unsent message or reply out of the queue. Its deletion takes its place, in case only the node's answer was lost. */
  async function withdraw(kind: 'delete-message' | 'delete-reply', given: Input): Promise<boolean> {
    for (const unsent of (await queue.all()).filter(isDue)) {
      const result = await resultOf(unsent)
      if (!('id' in result) || result.id !== (given['message'] ?? given['id'])) continue
      const input = kind === 'delete-message' ? { ...given, everyone: true } : given
      const deletion = { id: deps.newId(), kind, input, time: deps.now() } as Action
      await deps.withRoom(() => queue.add(deletion, [unsent]))
      await deps.queued(deletion)
      return true
    }
    return false
  }

  function actionKindOf(method: Method): ActionKind | undefined {
    const kind = kindOf.get(method)
    return kind && deps.capabilities.includes(actionMethods[kind].capability) ? kind : undefined
  }

  /** Asks for what `input` leaves out, if a waiting action may have to show there: on an unchanged card, or on another page of a thread. */
  async function inputForAll(method: Method, input: Input): Promise<Input | undefined> {
    const isThread = method === feed['feed.thread']
    if (!isThread && input['known'] === undefined) return undefined
    if (!(await queue.all().catch(() => [])).some(isDue)) return undefined
    return isThread ? { id: input['id'], stored: input['cursor'] ? true : input['stored'] } : { ...input, known: undefined }
  }

  async function call(method: Method, input: Input, signal?: AbortSignal): Promise<unknown> {
    const kind = actionKindOf(method)
    if (kind === 'delete-message' || kind === 'delete-reply')
      return (await withdraw(kind, input)) ? {} : await base.call(method, input, signal)
    if (kind) return await act(kind, input, undefined, signal)
    if (method === drafts['drafts.get']) {
      for (const one of await queue.all())
        if (one.kind === 'draft' && one.input.place === input['place']) return { text: one.input.text }
      if (String(input['place']).startsWith(EARLY)) return { text: '' }
    }
    const kept = reads.get(method)
    if (!kept) return await base.call(method, input, signal)
    async function ask(limited: AbortSignal): Promise<unknown> {
      const all = await inputForAll(method, input)
      const answer = await base.call(method, all ?? input, limited)
      if (method === feed['feed.list']) noteFeedPage(answer as Output<(typeof feed)['feed.list']>)
      if (method === feed['feed.thread']) deps.opened((answer as Output<(typeof feed)['feed.thread']>).post.id)
      return await withActions(method, input, answer, (action) => isDue(action) && !sending.has(action.id))
    }
    return await read(ask, () => kept(input), signal)
  }

  return {
    listen: base.listen,
    call: call as Client['call'],
    download(method, input, signal) {
      async function kept(): Promise<Response | undefined> {
        const bytes = await copies.bytes(copyId(method, input))
        return bytes && new Response(bytes as Uint8Array<ArrayBuffer>)
      }
      return read((limited) => base.download(method, input, limited), kept, signal)
    },
    async upload(method, input, body, upload) {
      const kind = actionKindOf(method)
      if (!kind || !(body instanceof Blob)) return await base.upload(method, input, body, upload)
      return (await act(kind, input, await body.text(), upload?.signal)) as Output<typeof method>
    },
  }
}
