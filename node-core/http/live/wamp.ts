/**
 * A WAMP v2 router for one client: the basic profile, plus ticket authentication. Procedures are the JSON methods of the
 * API and topics are its event streams, both named `vivim.<name>`. Clients cannot publish or register.
 */
import { randomInt } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { decode, encode } from '@msgpack/msgpack'
import { z } from 'zod'
import { type ErrorCode, isVivimError, toProblem, VivimError } from '../../contract/errors.ts'
import { Encoded } from '../../contract/method.ts'
import type { Dispatch } from '../../dispatch/dispatch.ts'
import type { LiveCaller } from '../../ports/live.ts'
import { toJson } from '../cbor.ts'
import { toVivimError } from '../problems.ts'
import type { Connection } from './connection.ts'
import { createSubscriptions, type Subscriptions, type TopicEvent } from './topics.ts'

const REALM = 'vivim'
const PREFIX = 'vivim.'
/** Further messages wait until a call has finished. */
const MAX_CALLS_IN_FLIGHT = 32
/** The decoder allocates an array from its declared length, before it has read the items. */
const MAX_ARRAY_LENGTH = 5000

const code = {
  hello: 1,
  welcome: 2,
  abort: 3,
  challenge: 4,
  authenticate: 5,
  goodbye: 6,
  error: 8,
  publish: 16,
  subscribe: 32,
  subscribed: 33,
  unsubscribe: 34,
  unsubscribed: 35,
  event: 36,
  call: 48,
  result: 50,
  register: 64,
  unregister: 66,
} as const

const id = z
  .number()
  .min(0)
  .max(2 ** 53)
const dict = z.record(z.string(), z.unknown())
const uri = z.string().max(200)
const args = z.array(z.unknown()).nullish()
/** A message is an array of its code and these fields, in this order. */
const fields = <Type extends keyof typeof code, Shape extends z.ZodRawShape>(type: Type, shape: Shape) =>
  z.object({ type: z.literal(type), ...shape })
const clientMessage = z.discriminatedUnion('type', [
  fields('hello', { realm: uri, details: z.object({ authmethods: z.array(z.string()).nullish() }) }),
  fields('authenticate', { ticket: z.string().max(4096) }),
  fields('goodbye', {}),
  fields('abort', {}),
  fields('call', { request: id, options: dict, procedure: uri, args, kwargs: dict.nullish() }),
  fields('publish', { request: id, options: dict }),
  fields('subscribe', { request: id, options: dict, topic: uri }),
  fields('unsubscribe', { request: id, subscription: id }),
  fields('register', { request: id }),
  fields('unregister', { request: id }),
])
type ClientMessage = z.output<typeof clientMessage>

function parse(bytes: Uint8Array, binary: boolean): ClientMessage | undefined {
  try {
    const array: unknown = binary
      ? decode(bytes, { maxArrayLength: MAX_ARRAY_LENGTH })
      : JSON.parse(Buffer.from(bytes).toString())
    if (!Array.isArray(array)) return undefined
    const schema = clientMessage.options.find(({ shape }) => code[shape.type.value] === array[0])
    const named = Object.fromEntries(Object.keys(schema?.shape ?? {}).map((name, index) => [name, array[index]]))
    return schema?.parse({ ...named, type: schema.shape.type.value })
  } catch {
    return undefined
  }
}

const standardErrors: Partial<Record<ErrorCode, string>> = {
  'bad-request': 'wamp.error.invalid_argument',
  'forbidden': 'wamp.error.not_authorized',
}

export interface WampDeps {
  readonly connection: Connection
  readonly binary: boolean
  readonly dispatch: Dispatch
  /** The token of the upgrade request, if it had one. */
  readonly token: string | undefined
  /** Verifies a token, and ties the connection to its session. */
  authenticate(token: string): Promise<LiveCaller>
  readonly onFault: (type: string, error: VivimError) => void
}

const newId = (): number => randomInt(1, 2 ** 48)
const nameOf = (given: string): string => (given.startsWith(PREFIX) ? given.slice(PREFIX.length) : '')

export function serveWamp({ connection, binary, dispatch, token, authenticate, onFault }: WampDeps): void {
  const { signal } = connection
  const calls = new Set<Promise<void>>()
  const topics = new Map<number, string>()
  let challenged = false
  let lastSubscription = 0
  let session: { caller: LiveCaller; subscriptions: Subscriptions } | undefined

  const serialize = (message: unknown[]): string | Uint8Array =>
    binary ? encode(message, { ignoreUndefined: true }) : toJson(message)
  const send = (...message: unknown[]): void => connection.write(serialize(message))
  function abort(reason: string, message: string): void {
    send(code.abort, { message }, reason)
    connection.finish()
  }
  function fail(type: number, request: number, thrown: unknown, name?: string): void {
    const error = toVivimError(thrown)
    if (error.code === 'internal') onFault('wamp', error)
    const errorUri = name ?? standardErrors[error.code] ?? `vivim.error.${error.code.replaceAll('-', '_')}`
    send(code.error, type, request, {}, errorUri, [error.message], toProblem(error))
  }

  async function welcome(ticket: string): Promise<void> {
    try {
      const caller = await authenticate(ticket)
      session = { caller, subscriptions: createSubscriptions(dispatch, caller) }
      const identity = { authid: caller.account, authrole: 'user', authmethod: 'ticket' }
      send(code.welcome, newId(), { realm: REALM, roles: { broker: {}, dealer: {} }, ...identity })
    } catch (error) {
      abort('wamp.error.not_authorized', toVivimError(error).message)
    }
  }

  async function handshake(message: ClientMessage): Promise<void> {
    if (message.type === 'authenticate' && challenged) return await welcome(message.ticket)
    if (message.type !== 'hello' || challenged) return abort('wamp.error.protocol_violation', 'The session is not established.')
    if (message.realm !== REALM) return abort('wamp.error.no_such_realm', `The only realm is “${REALM}”.`)
    if (token !== undefined) return await welcome(token)
    if (!message.details.authmethods?.includes('ticket'))
      return abort('wamp.error.not_authorized', 'Use ticket authentication, with an API token as the ticket.')
    challenged = true
    send(code.challenge, 'ticket', {})
  }

  async function call(caller: LiveCaller, request: number, procedure: string, input: unknown): Promise<void> {
    const name = nameOf(procedure)
    const method = Object.hasOwn(dispatch.methods, name) ? dispatch.methods[name] : undefined
    // Open methods sign in and pair. They stay on HTTP, behind its rate limit.
    if (method?.kind !== 'json' || method.callers === 'open')
      return fail(code.call, request, new VivimError('not-found'), 'wamp.error.no_such_procedure')
    // A signal per call, because handlers leave listeners on it.
    const finished = new AbortController()
    const cancel = (): void => finished.abort(signal.reason)
    signal.addEventListener('abort', cancel)
    try {
      const answer = await dispatch.call(name, input, { kind: 'session', ...caller }, { signal: finished.signal })
      send(code.result, request, {}, [answer instanceof Encoded ? JSON.parse(Buffer.from(answer.json).toString()) : answer])
    } catch (error) {
      fail(code.call, request, error)
    } finally {
      signal.removeEventListener('abort', cancel)
    }
  }

  async function subscribe(subscriptions: Subscriptions, request: number, topic: string, lastEventId: unknown): Promise<void> {
    const existing = [...topics].find(([, name]) => name === topic)?.[0]
    if (existing !== undefined) return send(code.subscribed, request, existing)
    const subscription = ++lastSubscription
    const eventMessage = ({ id: eventId, event, data }: TopicEvent) =>
      serialize([code.event, subscription, newId(), {}, [data], { event, eventId }])
    await subscriptions.add(topic, lastEventId === undefined ? {} : { lastEventId }, {
      ready() {
        topics.set(subscription, topic)
        send(code.subscribed, request, subscription)
      },
      deliver: (event) => connection.stream(eventMessage(event)),
      ended(error = new VivimError('unavailable')) {
        // The basic profile cannot revoke one subscription. Clients reconnect and resume.
        const reason = toVivimError(error)
        if (reason.code === 'internal') onFault('wamp', reason)
        connection.end(reason)
      },
    })
  }

  async function handle(message: ClientMessage): Promise<void> {
    if (message.type === 'abort') return connection.finish()
    if (!session) return await handshake(message)
    const { caller, subscriptions } = session
    switch (message.type) {
      case 'call': {
        const { request, procedure, args, kwargs } = message
        const running = call(caller, request, procedure, args?.[0] ?? kwargs ?? {}).finally(() => calls.delete(running))
        calls.add(running)
        if (calls.size >= MAX_CALLS_IN_FLIGHT) await Promise.race(calls)
        return
      }
      case 'subscribe': {
        const { request, topic, options } = message
        return await subscribe(subscriptions, request, nameOf(topic), options._last_event_id).catch((error: unknown) =>
          fail(code.subscribe, request, error, isVivimError(error, 'not-found') ? 'wamp.error.invalid_uri' : undefined),
        )
      }
      case 'unsubscribe': {
        const topic = topics.get(message.subscription)
        if (topic === undefined)
          return fail(code.unsubscribe, message.request, new VivimError('not-found'), 'wamp.error.no_such_subscription')
        topics.delete(message.subscription)
        subscriptions.remove(topic)
        return send(code.unsubscribed, message.request)
      }
      case 'publish':
        if (message.options.acknowledge)
          fail(code.publish, message.request, new VivimError('forbidden', 'Only the node publishes.'))
        return
      case 'register':
        return fail(code.register, message.request, new VivimError('forbidden', 'Only the node provides procedures.'))
      case 'unregister':
        return fail(code.unregister, message.request, new VivimError('not-found'), 'wamp.error.no_such_registration')
      case 'goodbye':
        send(code.goodbye, {}, 'wamp.close.goodbye_and_out')
        return connection.finish()
      default:
        return abort('wamp.error.protocol_violation', 'The session is already established.')
    }
  }

  setMaxListeners(MAX_CALLS_IN_FLIGHT + 32, signal)
  connection.onMessage(async (bytes) => {
    const message = parse(bytes, binary)
    if (message) await handle(message)
    else abort('wamp.error.protocol_violation', 'The message is malformed or not supported.')
  })
  connection.onClose(() => session?.subscriptions.close())
}
