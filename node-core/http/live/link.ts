/** The protocol of `/ws`: routes messages to channels, and events from topics to the client. */
import { decode, encode } from '@ipld/dag-cbor'
import { attempt } from '../../contract/attempt.ts'
import { isVivimError, type Problem, toProblem, VivimError } from '../../contract/errors.ts'
import { liveMessage, liveSubscription } from '../../contract/http/live.ts'
import { type Dispatch, parseInput } from '../../dispatch/dispatch.ts'
import type { ChannelHandler, LiveCaller, LiveChannel } from '../../ports/live.ts'
import { toJson } from '../cbor.ts'
import { toVivimError } from '../problems.ts'
import type { Connection } from './connection.ts'
import { createSubscriptions, type Subscriptions, type TopicEvent } from './topics.ts'

type Encoding = 'json' | 'cbor'
interface LinkDeps {
  readonly connection: Connection
  readonly caller: LiveCaller
  readonly encoding: Encoding
  readonly channels: ReadonlyMap<string, LiveChannel>
  readonly dispatch: Dispatch
  /** Called for server-side errors. */
  readonly onFault: (type: string, error: VivimError) => void
}

/** Serves a connection until it closes. Returns the function to call at each heartbeat. */
export function serveLink({ connection, caller, encoding, channels, dispatch, onFault }: LinkDeps): () => void {
  const { signal, write, end } = connection
  const handlers = new Map<string, ChannelHandler>()
  let subscriptions: Subscriptions | undefined

  const send = (type: string, payload: object, id: number | undefined): void => {
    write(id === undefined ? encodeOnce(encoding, type, payload) : encoded(encoding, { type, id, payload }))
  }
  const fail = (thrown: unknown, type: string, id: number | undefined): void => {
    const error = toVivimError(thrown)
    if (error.status >= 500) onFault(type, error)
    const payload: Problem = toProblem(error)
    write(encoded(encoding, { type: 'error', ...(id === undefined ? {} : { id }), payload }))
  }
  const handlerOf = (type: string): ChannelHandler => {
    const open = handlers.get(type)
    if (open) return open
    const channel = channels.get(type)
    if (!channel) throw new VivimError('not-found')
    if (!caller.capabilities.includes(channel.capability)) throw new VivimError('forbidden')
    const made = channel.open({ caller, signal, send: (payload, id) => send(type, payload, id), drained: connection.drained })
    handlers.set(type, made)
    return made
  }
  const subscribe = async (payload: unknown, id: number | undefined): Promise<void> => {
    const { topic, ...input } = parseInput(liveSubscription, payload)
    subscriptions ??= createSubscriptions(dispatch, caller)
    await subscriptions.add(topic, input, {
      ready: () => send('subscribe', { topic }, id),
      deliver: (event) => connection.stream(encodeEvent(encoding, topic, event)),
      ended(error) {
        if (isVivimError(error, 'connection-behind')) return end(error)
        if (error !== undefined) fail(error, 'subscribe', id)
        send('unsubscribe', { topic }, undefined)
      },
    })
  }
  const unsubscribe = (payload: unknown, id: number | undefined): void => {
    const { topic } = parseInput(liveSubscription, payload)
    subscriptions?.remove(topic)
    send('unsubscribe', { topic }, id)
  }

  connection.onMessage(async (bytes) => {
    const decoded = read(encoding, bytes)
    const message = liveMessage.safeParse(decoded)
    if (!message.success) {
      if ((decoded as { type?: unknown } | undefined)?.type !== 'Create') return end(new VivimError('bad-request'))
      return fail(new VivimError('bad-request', 'Only the node sends activities. Use POST /api/v1/shares.'), 'Create', undefined)
    }
    const { type, id, payload } = message.data
    try {
      if (type === 'subscribe') await subscribe(payload, id)
      else if (type === 'unsubscribe') unsubscribe(payload, id)
      else await handlerOf(type).receive(payload, id)
    } catch (error) {
      if (!signal.aborted) fail(error, type, id)
    }
  })
  connection.onClose(() => {
    subscriptions?.close()
    for (const { close } of handlers.values()) close?.()
    handlers.clear()
  })

  return () => {
    write(encodeOnce(encoding, 'heartbeat', nothing))
    for (const { beat } of handlers.values()) beat?.()
  }
}

const nothing = {}
const encoded = (encoding: Encoding, message: object): string | Uint8Array =>
  encoding === 'cbor' ? encode(message) : toJson(message)

/** Caches encoded payloads, so a broadcast is encoded once. */
const encodingCache = {
  json: new WeakMap<object, Map<string, string | Uint8Array>>(),
  cbor: new WeakMap<object, Map<string, string | Uint8Array>>(),
}
function encodeOnce(encoding: Encoding, type: string, payload: object): string | Uint8Array {
  const byType = encodingCache[encoding].getOrInsertComputed(payload, () => new Map())
  return byType.getOrInsertComputed(type, () => encoded(encoding, { type, payload }))
}

const eventCache = { json: new WeakMap<TopicEvent, Uint8Array>(), cbor: new WeakMap<TopicEvent, Uint8Array>() }
/** Presence, signals and activities have message types of their own. Other events name their topic. */
function encodeEvent(encoding: Encoding, topic: string, sent: TopicEvent): string | Uint8Array {
  const cached = eventCache[encoding].get(sent)
  if (cached) return cached
  const { id, event, data } = sent
  const position = id === undefined ? {} : { eventId: id }
  // DAG-CBOR cannot encode undefined, which the values of API methods may contain.
  const encodeLoosely = (message: object) => encoded(encoding, encoding === 'cbor' ? JSON.parse(toJson(message)) : message)
  if (event !== 'presence' && event !== 'signal' && event !== 'Create')
    return encodeLoosely({ type: 'event', payload: { topic, event, data }, ...position })
  const bytes = Buffer.from(
    encodeLoosely(event === 'Create' ? { ...data, ...position } : { type: event, payload: data, ...position }),
  )
  eventCache[encoding].set(sent, bytes)
  return bytes
}

/** Returns undefined if the bytes cannot be decoded. */
function read(encoding: Encoding, bytes: Uint8Array): unknown {
  return attempt(() =>
    encoding === 'cbor' ? decode(bytes) : JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()),
  )
}
