/** A verified activity, and the way into delivery's inbox. */
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { MessageKind } from '../../delivery/index.ts'
import type { BridgeDeps } from '../deps.ts'
import type { RemoteActor } from '../remote/actors.ts'
import { type Document, idOf } from '../vocabulary.ts'
import type { FetchPost } from './notes.ts'

export interface Received {
  readonly deps: BridgeDeps
  readonly fetchPost: FetchPost
  readonly activity: Document
  readonly actor: RemoteActor
  /** The key for deduplication. */
  readonly id: string
  readonly time: number
  /** The account that signs fetches made for this activity. */
  readonly fetcher: Did
}

export async function accept<Body>(
  { deps, actor, id, time }: Received,
  account: Did,
  kind: MessageKind<Body>,
  body: Body,
): Promise<void> {
  if (!(await deps.delivery.accept(kind, { account, from: actor.id, id, time, body }))) throw new VivimError('envelope-replayed')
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
export function rememberForUndo({ deps, actor, activity, id }: Received, account: Did, type: string): Promise<void> {
  return deps.store.remember(account, 'in', `${actor.id} ${id}`, {
    id,
    type,
    actor: actor.id,
    object: requiredId(activity, 'object'),
  })
}
