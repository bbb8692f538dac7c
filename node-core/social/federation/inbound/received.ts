/** A verified activity, and the way into delivery's inbox. */
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { MessageKind } from '../../../network/delivery/index.ts'
import type { BridgeDeps } from '../deps.ts'
import type { Forward } from '../outbound/forward.ts'
import type { Readers } from '../readers.ts'
import { type Document, idOf } from '../vocabulary.ts'
import type { Signer } from './authenticate.ts'
import type { FetchPost } from './notes.ts'
import type { Threads } from './threads.ts'

export interface Received extends Signer {
  readonly deps: BridgeDeps
  readonly fetchPost: FetchPost
  readonly threads: Threads
  readonly readers: Readers
  readonly forward: Forward
  readonly activity: Document
  /** The key for deduplication. */
  readonly id: string
  readonly time: number
  /** The account that signs fetches made for this activity. */
  readonly fetcher: Did
}
export type Sent = Pick<Received, 'deps' | 'id' | 'time'> & { readonly actor: { readonly id: string } }

const randomId = /[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[\da-f]{4}-[\da-f]{12}/i
/** Signatures carry whole seconds, so within one second only a prompt arrival tells a repetition from a replay. */
const PROMPT_MS = 10_000

export async function accept<Body>(
  { deps, actor, id, time }: Sent,
  account: Did,
  kind: MessageKind<Body>,
  body: Body,
): Promise<void> {
  if (!(await deps.delivery.accept(kind, { account, from: actor.id, id, time, body }))) throw new VivimError('envelope-replayed')
}

/**
 * Like `accept`, for a state that can be switched on and off. Many servers derive such an activity's id from its actor and
 * object, so a known id counts again if it was signed after the last change. A random id never counts twice.
 */
export async function acceptChange<Body>(
  { deps, actor, id, time, signed }: Received,
  account: Did,
  { subject, active }: { subject: string; active: boolean },
  kind: MessageKind<Body>,
  body: Body,
): Promise<void> {
  const name = `state ${actor.id} ${subject}`
  const last = await deps.store.recall<{ signed: number; active: boolean }>(account, 'in', name)
  const isPromptReversal = last?.signed === signed && last.active !== active && time - signed < PROMPT_MS
  const again = last !== undefined && !randomId.test(id) && (signed > last.signed || isPromptReversal)
  if (!(await deps.delivery.accept(kind, { account, from: actor.id, id, time, body }, { again })))
    throw new VivimError('envelope-replayed')
  await deps.store.remember(account, 'in', name, { signed: Math.max(signed, last?.signed ?? 0), active })
}

/** Runs `handle` once per account. A temporary failure makes the sender retry; a refusal counts only if all refuse. */
export async function forEachAccount(accounts: readonly Did[], handle: (account: Did) => Promise<void>): Promise<void> {
  const results = await Promise.allSettled([...new Set(accounts)].map(handle))
  const errors = results.flatMap((result): unknown[] => (result.status === 'rejected' ? [result.reason] : []))
  for (const error of errors) if (!isVivimError(error) || error.retryable || error.status >= 500) throw error
  if (errors.length > 0 && errors.length === results.length) throw errors[0]
}

export function requiredId(document: Document, name: string): string {
  const id = idOf(document[name])
  if (!id) throw new VivimError('bad-request', `\`${name}\` must be an HTTP URL or an object with one as its id.`)
  return id
}

/** Stores an activity, because some servers undo it by its id alone. */
export function rememberForUndo(
  { deps, actor, activity, id }: Received,
  account: Did,
  type: string,
  object = requiredId(activity, 'object'),
): Promise<void> {
  return deps.store.remember(account, 'in', `${actor.id} ${id}`, {
    id,
    type,
    actor: actor.id,
    object,
  })
}
