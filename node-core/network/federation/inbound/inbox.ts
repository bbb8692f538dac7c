/** Verifies an ActivityPub request and passes it to the handler for its type. Unknown types are acknowledged and dropped. */
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Bridge } from '../../delivery/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { found, homeAccounts } from '../local.ts'
import { originsOf } from '../moves.ts'
import { Gone } from '../remote/client.ts'
import { checkDocument, documentsOf, hasType, idOf, sameOrigin } from '../vocabulary.ts'
import { authenticate } from './authenticate.ts'
import type { FetchPost } from './notes.ts'
import { onAnnounce, onDelete, onLike, onNote } from './posts.ts'
import { type Received, requiredId } from './received.ts'
import { forgetActor, onAnswer, onBlock, onFlag, onFollow, onMove, onProfile } from './relationships.ts'

const undoable = Object.entries({ Follow: onFollow, Block: onBlock, Like: onLike, Announce: onAnnounce })
const aboutActor = ({ activity, actor }: Received): boolean => idOf(activity['object']) === actor.id

async function onUndo(received: Received): Promise<void> {
  const { deps, activity, actor } = received
  let [undone] = documentsOf(activity['object'])
  if (!undone?.['object']) {
    const name = `${actor.id} ${requiredId(activity, 'object')}`
    const stored = await Promise.all((await homeAccounts(deps)).map((account) => deps.store.recall(account, 'in', name)))
    undone = stored.find(Boolean)
  }
  if (!undone) return
  if ((idOf(undone['actor']) ?? actor.id) !== actor.id) throw new VivimError('forbidden', 'Only its actor can undo an activity.')
  for (const [type, handle] of undoable) if (hasType(undone, type)) return handle({ ...received, activity: undone }, false)
}

const handlers = Object.entries<(received: Received) => Promise<void>>({
  Create: (received) => onNote(received, false),
  Update: (received) => (aboutActor(received) ? onProfile(received) : onNote(received, true)),
  Delete: (received) => (aboutActor(received) ? forgetActor(received.deps, received.actor.id, received.id) : onDelete(received)),
  Accept: (received) => onAnswer(received, true),
  Reject: (received) => onAnswer(received, false),
  Flag: onFlag,
  Move: onMove,
  Undo: onUndo,
  ...Object.fromEntries(undoable.map(([type, handle]) => [type, (received: Received) => handle(received, true)])),
})

export function createInbox(deps: BridgeDeps, fetchPost: FetchPost): Bridge['receive'] {
  return async ({ url, headers, body, json: activity }) => {
    const current = deps.origin()
    checkDocument(activity, body.length)
    const id = requiredId(activity, 'id')
    const from = requiredId(activity, 'actor')
    if (!activity['type']) throw new VivimError('bad-request', 'The activity has no type.')
    const sender = new URL(from)
    if (!deps.delivery.allowsHost(sender.host)) throw new VivimError('domain-blocked')
    if (sender.origin === current) throw new VivimError('forbidden', 'The actor is an account on this node.')
    if (!sameOrigin(id, from)) throw new VivimError('forbidden', 'The activity’s id is not on its actor’s host.')

    const fetcher = found((await homeAccounts(deps, 1))[0])
    const named = (origin: string): boolean => origin.endsWith(`//${headers.host}`)
    const origin = named(current) ? current : ((await originsOf(deps.context, fetcher)).find(named) ?? current)
    const request = { method: 'POST', url: origin + url, headers, body }
    const actor = await authenticate(deps, fetcher, from, request, activity).catch((error: unknown) => {
      // A deleted account has no key left to check. Its server's 410 confirms the deletion instead.
      const gone = isVivimError(error) && error.cause instanceof Gone
      if (!gone || !hasType(activity, 'Delete') || idOf(activity['object']) !== from) throw error
    })
    if (!actor) return forgetActor(deps, from, id)
    const handle = handlers.find(([type]) => hasType(activity, type))?.[1]
    await handle?.({ deps, fetchPost, activity, actor, id, time: deps.context.clock.now(), fetcher })
  }
}
