/**
 * Authorizes a call, validates its input and runs its handler. Every transport goes through here and has no access rules of
 * its own.
 */

import type { z } from 'zod'
import { VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import {
  API_TOKEN_SESSION,
  type Capability,
  type Download,
  Encoded,
  capabilities as everyCapability,
  type FilesBody,
  type Handlers,
  lacks,
  type Method,
  type Permission,
  type SessionId,
  type UploadBody,
} from '../contract/method.ts'
import { everything } from '../contract/owner-scope.ts'
import { type Limits, readWithin, type Scope, type ScopeOf } from '../contract/scope.ts'

/** The caller, as authenticated by the transport. */
export type Caller =
  | { readonly kind: 'open' }
  | {
      readonly kind: 'session'
      readonly account: Did
      readonly session: SessionId
      /** The authenticated device; absent for sessions created from a sign-in link. */
      readonly device?: Did
      /** The request came straight from this machine, through no proxy or tunnel. */
      readonly direct?: boolean
      readonly capabilities: readonly Capability[]
      /** Of an API token. */
      readonly permissions?: readonly Permission[] | undefined
    }
  /** `account` is absent only on a node that hosts none. `limits` are set for work on an assistant's behalf. */
  | { readonly kind: 'local'; readonly account?: Did; readonly limits?: Limits }

/** Per-request data besides the input. The signal is created lazily. */
export interface RequestContext {
  readonly signal: AbortSignal
  readonly body?: UploadBody | FilesBody
}

/** A handler's result. The method's `kind` determines the variant. */
export type Answer = Encoded | Download | AsyncIterable<unknown> | object

export interface Dispatch {
  readonly methods: Readonly<Record<string, Method>>
  /** Runs a method. Throws `VivimError`. */
  call(name: string, input: unknown, caller: Caller, requestContext: RequestContext): Promise<Answer>
}

/** Undefined for the owner. A token with narrower limits works only with MCP, whose calls carry them. */
function limitsOf(caller: Caller): Limits | undefined {
  if (caller.kind === 'local') return caller.limits
  return caller.kind === 'session' && !caller.session.startsWith(API_TOKEN_SESSION) ? undefined : {}
}

/** Throws `unauthenticated` or `forbidden` unless `caller` may call `method`. */
export function authorize(method: Method, caller: Caller): void {
  if (method.callers === 'open') return
  if (caller.kind === 'open') throw new VivimError('unauthenticated')
  if (caller.kind === 'session') authorizeSession(method, caller)
  if (limitsOf(caller) && method.reads !== 'nothing' && method.reads !== 'library')
    throw new VivimError('forbidden', 'Tokens and assistants cannot call this method.')
}

function authorizeSession(method: Method, caller: Extract<Caller, { kind: 'session' }>): void {
  if (method.callers !== 'session') throw new VivimError('forbidden')
  if (caller.permissions?.includes('upload')) {
    if (method.permission === 'upload') return
    throw new VivimError('forbidden', 'This token can only send conversations to POST /api/v1/uploads.')
  }
  // Any other API token without capabilities has only the “add” scope.
  if (caller.session.startsWith(API_TOKEN_SESSION) && caller.capabilities.length === 0) {
    if (method.addOnly) return
    throw new VivimError(
      'forbidden',
      'This token can only save the browser extension’s captures. To send a file, a text or a link, create one with the “upload” scope.',
    )
  }
  if (method.permission && lacks(caller, method.permission))
    throw new VivimError('forbidden', `This needs the “${method.permission}” scope.`)
  if (method.capability && !caller.capabilities.includes(method.capability))
    throw new VivimError('forbidden', `This needs the “${method.capability}” scope.`)
}

/** Validates input. Errors name the fields but never echo their values. */
export function parseInput<T extends z.ZodType>(type: T, input: unknown): z.output<T> {
  const result = type.safeParse(input)
  if (result.success) return result.data
  const faults = result.error.issues.slice(0, 5).map((issue) => {
    // Unknown keys are caller-controlled text, so report only their count.
    if (issue.code === 'unrecognized_keys') return `${issue.keys.length} unknown field(s).`
    return `${issue.path.join('.') || 'input'}: ${faultOf(issue)}.`
  })
  throw new VivimError('bad-request', faults.join(' '))
}

function faultOf(issue: z.core.$ZodIssue): string {
  if (issue.code === 'invalid_type') return `must be ${issue.expected}`
  if (issue.code === 'too_small') return `must be at least ${issue.minimum} ${unitOf(issue.origin)}`.trimEnd()
  if (issue.code === 'too_big') return `must be at most ${issue.maximum} ${unitOf(issue.origin)}`.trimEnd()
  if (issue.code === 'invalid_value') return `must be one of ${issue.values.map(String).join(', ')}`
  return 'has an invalid format'
}
const unitOf = (origin: string): string => (origin === 'string' ? 'characters' : origin === 'array' ? 'entries' : '')

const noScope: Scope = () => Promise.reject(new VivimError('forbidden', 'This call cannot read the library.'))

type AnyHandler = (input: unknown, call: object) => Answer | Promise<Answer>

/**
 * Binds methods to handlers. With `checkOutputs` (tests, development), a response that violates its schema fails with
 * `internal`.
 */
export function createDispatch<Methods extends Record<string, Method>>(
  methods: Methods,
  handlers: Handlers<Methods>,
  { checkOutputs, scopeOf = () => noScope }: { checkOutputs?: boolean; scopeOf?: ScopeOf } = {},
): Dispatch {
  const byName = new Map<string, { method: Method; handler: AnyHandler }>()
  for (const [name, method] of Object.entries(methods)) {
    // The cast is safe: `Handlers` already checked each handler against its method.
    byName.set(name, { method, handler: handlers[name] as unknown as AnyHandler })
  }
  return {
    methods,
    async call(name, input, caller, requestContext) {
      const entry = byName.get(name)
      if (!entry) throw new VivimError('not-found')
      const { method, handler } = entry
      authorize(method, caller)
      const account = accountOf(method, caller)
      const parsed = parseInput(method.input, input)
      const isRead = method.reads === 'library' && (method.capability ?? 'read') === 'read'
      if (isRead && parsed['private'] === true && limitsOf(caller))
        throw new VivimError('forbidden', 'Private conversations are closed to tokens and assistants.')
      // With `private: false`, the owner reads as a token does.
      const limits = limitsOf(caller) ?? (isRead && parsed['private'] === false ? {} : undefined)
      const scope = !limits ? everything : account && method.reads === 'library' ? scopeOf(account, limits) : noScope
      const call = new HandlerCall(caller, account, scope, requestContext)
      const run = () => handler(parsed, call)
      const answer = await (limits && isRead && method.kind === 'json' ? readWithin(scope, run) : run())
      return checkOutputs ? checked(name, method, answer) : answer
    },
  }
}

function accountOf(method: Method, caller: Caller): Did | undefined {
  const account = caller.kind === 'open' ? undefined : caller.account
  if (!account && method.callers !== 'open' && method.scope !== 'node') {
    throw new VivimError('bad-request', 'There is no account on this node yet; make one first.')
  }
  return account
}

/** A class, because a getter in an object literal lives in V8's old generation and would keep each request alive there. */
class HandlerCall {
  readonly caller: Caller['kind']
  readonly account: Did | undefined
  readonly session: SessionId | undefined
  readonly device: Did | undefined
  readonly direct: boolean
  readonly capabilities: readonly Capability[]
  readonly permissions: readonly Permission[] | undefined
  readonly scope: Scope
  readonly body: RequestContext['body']
  readonly #context: RequestContext

  constructor(caller: Caller, account: Did | undefined, scope: Scope, context: RequestContext) {
    this.caller = caller.kind
    this.account = account
    this.session = caller.kind === 'session' ? caller.session : undefined
    this.device = caller.kind === 'session' ? caller.device : undefined
    this.direct = caller.kind === 'session' && caller.direct === true
    this.capabilities = caller.kind === 'session' ? caller.capabilities : caller.kind === 'local' ? everyCapability : []
    this.permissions = caller.kind === 'session' ? caller.permissions : undefined
    this.scope = scope
    this.body = context.body
    this.#context = context
  }

  get signal(): AbortSignal {
    return this.#context.signal
  }
}

function checked(name: string, method: Method, answer: Answer): Answer {
  const check = (value: unknown) => {
    const result = method.output.safeParse(value)
    if (!result.success) {
      throw new VivimError('internal', undefined, {
        cause: new TypeError(`${name} returned an invalid response: ${result.error.message}`),
      })
    }
  }
  if (method.kind === 'download') return answer
  if (method.kind === 'events') return checkedEvents(answer as AsyncIterable<unknown>, check)
  check(answer instanceof Encoded ? JSON.parse(Buffer.from(answer.json).toString()) : answer)
  return answer
}

async function* checkedEvents(events: AsyncIterable<unknown>, check: (event: unknown) => void): AsyncIterable<unknown> {
  for await (const event of events) {
    check(event)
    yield event
  }
}
