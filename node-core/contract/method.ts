/**
 * Declarative API methods. HTTP routes, handler types, clients, OpenAPI and access rules all derive from the table in
 * `api/index.ts`, keyed by `<resource>.<verb>`.
 */

import type { z } from 'zod'
import type { ErrorCode } from './errors.ts'
import type { Did } from './ids.ts'
import type { Scope } from './scope.ts'
import type { Shows } from './subjects.ts'

export const apiRoot = '/api/v1'

export type Verb = 'GET' | 'POST' | 'PATCH' | 'DELETE'
/** A session's rights. The local socket may do everything. */
export const capabilities = ['read', 'write', 'share', 'admin'] as const
export type Capability = (typeof capabilities)[number]
/** A signed-in browser or program: 16 random bytes as 26 characters. */
export type SessionId = string & { readonly session: unique symbol }
/** The prefix of the session id under which an API token calls. */
export const API_TOKEN_SESSION = 'token:'
/** Permissions that an API token needs besides its capabilities. Every other caller has all of them. */
export type Permission = 'messages' | 'secret-links' | 'upload'

export type Rights = Pick<CallBase, 'session' | 'permissions'>

/** Whether the caller is an API token without this permission. */
export const lacks = ({ session, permissions }: Rights, permission: Permission): boolean =>
  session?.startsWith(API_TOKEN_SESSION) === true && !permissions?.includes(permission)

/** Whether the caller is an API token that can read the library. */
export const isReadingToken = ({
  session,
  capabilities,
}: {
  session?: SessionId | undefined
  capabilities: readonly Capability[]
}): boolean => session?.startsWith(API_TOKEN_SESSION) === true && capabilities.includes('read')

/** Whether the caller is such a token or an assistant. It sees which of the texts that it saves become private. */
export const isTokenOrAssistant = async (
  call: Pick<CallBase, 'caller' | 'session' | 'capabilities'> & { scope: Scope },
): Promise<boolean> => isReadingToken(call) || (call.caller === 'local' && (await call.scope()).open !== undefined)

/**
 * Access level, required on every method. `open`: anyone. `session`: a session with the method's capability, or the local
 * socket. `local`: only the owner's local socket.
 */
export type Callers = 'open' | 'session' | 'local'

/**
 * Request and response encoding.
 * - `json`: JSON both ways.
 * - `upload`: a byte stream body, with input in the path and query.
 * - `files`: like `upload`, with several files as `multipart/form-data`.
 * - `download`: a byte stream response that supports ranges.
 * - `events`: a server-sent event response.
 */
export type Kind = 'json' | 'upload' | 'files' | 'download' | 'events'

/**
 * What a method reads of the library: conversations, with their notes, files, projects, imports and posts.
 * - `nothing`: its handler gets no scope, so it cannot read the library.
 * - `library`: it reads within the caller's scope.
 * - `everything`: no scope can limit it, so tokens and assistants cannot call it.
 */
type Reads = 'nothing' | 'library' | 'everything'

export interface Method {
  /** HTTP verb and path. `{field}` is filled from the input. */
  readonly http: `${Verb} ${typeof apiRoot}/${string}`
  /** A description for the API reference. */
  readonly summary: string
  readonly kind: Kind
  readonly callers: Callers
  /** The capability that a session needs. If absent, any session may call the method on itself. */
  readonly capability?: Capability
  /** An API token needs this too. A token with `upload` needs nothing else, and can call no other method. */
  readonly permission?: Permission
  /** Required if a token has the rights to call it. Without it, tokens and assistants are refused. */
  readonly reads?: Reads
  /** The subjects that its result shows. The window reloads the result when one of them changes. See {@link ReadMethod}. */
  readonly shows?: Shows
  /** Whether an add-only token may call it. Such a token can call nothing else. */
  readonly addOnly?: true
  /** It takes something back, keeps someone out or replaces privacy settings, so it may write although the quota or disk is full. */
  readonly protective?: true
  /** Also accepts DAG-CBOR bodies, which may be large, and responds in the same encoding. */
  readonly cbor?: boolean
  /** Whether the call concerns one account (the default) or the node. Open methods are node-scoped. */
  readonly scope?: 'account' | 'node'
  /** Path, query and body merged into one object. */
  readonly input: z.ZodObject
  /** The JSON response, or one event for `events`. Unused for `download`. */
  readonly output: z.ZodType
  /**
   * Possible errors besides `bad-request`, `unauthenticated`, `forbidden`, `too-many-requests`, `internal` and
   * `unavailable`.
   */
  readonly errors: readonly ErrorCode[]
}

/** A method whose result the window or a phone may keep, because it says which changes outdate that result. */
export type ReadMethod = Method & { readonly shows: Shows }

type Declared = { callers: 'open' | 'local' } | { capability: 'admin' } | { reads: Reads }

/** Type-checks a method table without widening it. */
export const defineMethods = <const M extends Record<string, Method & Declared>>(methods: M): M => methods

/** A pre-serialized JSON response for hot paths. `etag` (unquoted) enables conditional requests. */
export class Encoded {
  readonly json: string | Uint8Array
  readonly etag: string | undefined
  constructor(json: string | Uint8Array, etag?: string) {
    this.json = json
    this.etag = etag
  }
}

/** A handler's answer as a value, for callers inside the node. */
export const decoded = <T>(answer: T | Encoded): T =>
  answer instanceof Encoded
    ? JSON.parse(typeof answer.json === 'string' ? answer.json : new TextDecoder().decode(answer.json))
    : answer

/** The body of an `upload`. */
export interface UploadBody {
  readonly bytes: AsyncIterable<Uint8Array>
  /** The declared size in bytes, if any. */
  readonly size: number | undefined
  readonly mediaType: string | undefined
}

/** The body of a `files` method. */
export interface FilesBody {
  /** Sequential: a file's bytes are readable only until the next file is requested. */
  readonly files: AsyncIterable<UploadedFile>
}
export interface UploadedFile {
  /** The sender's slash-separated path. Not validated. */
  readonly name: string
  readonly bytes: AsyncIterable<Uint8Array>
}

/** A `download` response. Supports ranges if `size` is set. */
export interface Download {
  readonly mediaType: string
  readonly size?: number
  /** The suggested file name. */
  readonly filename?: string
  /** Unquoted. Only for immutable content. */
  readonly etag?: string
  /** For an export: the ids of the conversations that it holds. */
  conversations?(): Promise<string[]>
  /** Streams the range [start, end), or everything. Called at most once. */
  open(range: { start: number; end: number } | undefined, signal: AbortSignal): AsyncIterable<Uint8Array>
}

interface CallBase {
  readonly caller: Callers
  /** The calling session; absent for open and local callers. */
  readonly session?: SessionId
  /** The calling device, if it authenticated with its key. */
  readonly device?: Did
  /** The session's request came straight from this machine, through no proxy or tunnel. */
  readonly direct?: boolean
  readonly capabilities: readonly Capability[]
  /** Set only for an API token. Check it with {@link lacks}. */
  readonly permissions?: readonly Permission[] | undefined
  /** Aborted when the caller goes away, its session ends, or the node stops. */
  readonly signal: AbortSignal
}
/** The caller context passed to a handler. */
export type Call<M extends Method> = CallBase &
  (M extends { scope: 'node' } | { callers: 'open' } ? unknown : { readonly account: Did }) &
  (M extends { reads: 'nothing' } ? unknown : { readonly scope: Scope }) &
  (M['kind'] extends 'upload' ? { readonly body: UploadBody } : unknown) &
  (M['kind'] extends 'files' ? { readonly body: FilesBody } : unknown)

export type Input<M extends Method> = z.output<M['input']>
export type Output<M extends Method> = z.output<M['output']>
type Answer<M extends Method> = M['kind'] extends 'download'
  ? Promise<Download>
  : M['kind'] extends 'events'
    ? AsyncIterable<Output<M>> | Promise<AsyncIterable<Output<M>>>
    : Promise<Output<M> | Encoded>

/** One function per method; throws `VivimError`. */
export type Handler<M extends Method> = (input: Input<M>, call: Call<M>) => Answer<M>
export type Handlers<Methods extends Record<string, Method>> = { readonly [Name in keyof Methods]: Handler<Methods[Name]> }

/** The parts of a method's address. */
export interface Address {
  readonly verb: Verb
  /** As in `http`, with `{field}`. */
  readonly path: string
  readonly pathFields: readonly string[]
  /** Where the remaining input fields go. */
  readonly rest: 'query' | 'body'
}

/** Splits `http` and says where each field of the input goes: GET, DELETE and uploads use the query, others the body. */
export function addressOf(method: Method): Address {
  const [verb, path] = method.http.split(' ') as [Verb, string]
  const pathFields = [...path.matchAll(/\{(\w+)\}/g)].map((match) => match[1] as string)
  const rest = verb === 'GET' || verb === 'DELETE' || method.kind === 'upload' || method.kind === 'files' ? 'query' : 'body'
  return { verb, path, pathFields, rest }
}
