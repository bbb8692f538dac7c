/** Verifies an ActivityPub request and passes it to the handler for its type. Unknown types are acknowledged and dropped. */
import { ignoreErrors, isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Bridge } from '../../../network/delivery/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { found, homeAccounts } from '../local.ts'
import { originsOf } from '../moves.ts'
import { createForward } from '../outbound/forward.ts'
import type { GivenApprovals } from '../outbound/given-approvals.ts'
import type { Readers } from '../readers.ts'
import { Gone } from '../remote/client.ts'
import type { SignedRequest } from '../remote/signatures.ts'
import { checkDocument, documentsOf, hasType, idOf, sameOrigin } from '../vocabulary.ts'
import { onAnswer } from './answers.ts'
import { authenticate, type Signer, signerOf } from './authenticate.ts'
import { findForwarder, onEditByOther, onForwarded } from './forwarded.ts'
import { authorsOf, type FetchPost, isPost } from './notes.ts'
import { onAnnounce, onLike, onNote } from './posts.ts'
import { createQuoteRequests, isQuoteAnswer, onApprovalDeleted, onQuoteApproval, onQuoteRejection } from './quote-requests.ts'
import { type Received, requiredId } from './received.ts'
import { forgetActor, onBlock, onFlag, onFollow, onMove, onProfile } from './relationships.ts'
import { isRemoval, onDelete, onModeration } from './removals.ts'
import { onRestore } from './restorations.ts'
import { createThreads, ignoreRefusal } from './threads.ts'

/** A group announces its members' activities, where other actors announce posts. */
async function onGroupAnnounce(received: Received, active: boolean): Promise<void> {
  const { activity, actor } = received
  const [inner] = documentsOf(activity['object'])
  if (!actor.isGroup || !inner) return onAnnounce(received, active)
  const [undone] = hasType(inner, 'Undo') ? documentsOf(inner['object']) : []
  if (active && undone && isRemoval(undone, actor.id)) return onRestore(received, requiredId(undone, 'object'))
  if (active) await onModeration(received, inner)
  if (!hasType(inner, 'Create', 'Update', 'Delete')) return onAnnounce(received, active)
  const isNewPost = hasType(inner, 'Create') && !documentsOf(inner['object']).some((object) => object['inReplyTo'])
  if (isNewPost) return onAnnounce({ ...received, activity: { ...activity, object: idOf(inner['object']) } }, active)
  return onForwarded(received, inner)
}

const undoable = Object.entries({ Follow: onFollow, Block: onBlock, Like: onLike, Announce: onGroupAnnounce, Accept: onAnswer })
const aboutActor = ({ activity, actor }: Received): boolean => idOf(activity['object']) === actor.id

async function onUndo(received: Received): Promise<void> {
  const { deps, activity, actor } = received
  let [undone] = documentsOf(activity['object'])
  if (!undone?.['object']) {
    const name = `${actor.id} ${requiredId(activity, 'object')}`
    const stored = await Promise.all((await homeAccounts(deps)).map((account) => deps.store.recall(account, 'in', name)))
    undone = stored.find(Boolean)
  }
  if (!undone) return deps.notShown.count('unknown-object')
  if ((idOf(undone['actor']) ?? actor.id) !== actor.id) throw new VivimError('forbidden', 'Only its actor can undo an activity.')
  if (isRemoval(undone, actor.id)) return onRestore(received, requiredId(undone, 'object'))
  if (hasType(undone, 'Create')) return onDelete(received)
  for (const [type, handle] of undoable) if (hasType(undone, type)) return handle({ ...received, activity: undone }, false)
  deps.notShown.count('unknown-object')
}

function onEdit(received: Received): Promise<void> {
  const [object = {}] = documentsOf(received.activity['object'])
  if (hasType(object, 'Tombstone')) return onDelete(received)
  return isPost(object) && !authorsOf(object).includes(received.actor.id) ? onEditByOther(received) : onNote(received, true)
}

const fixedHandlers: Record<string, (received: Received) => Promise<void>> = {
  Create: (received) => onNote(received, false),
  Update: (received) => (aboutActor(received) ? onProfile(received) : onEdit(received)),
  async Delete(received) {
    if (aboutActor(received)) await forgetActor(received.deps, received.actor.id, received.id)
    else if (!(await onApprovalDeleted(received))) await onDelete(received)
  },
  Reject: (received) => (isQuoteAnswer(received) ? onQuoteRejection(received) : onAnswer(received, false)),
  Remove: async (received) =>
    received.actor.isGroup ? onModeration(received, received.activity) : received.deps.notShown.count('unknown-type'),
  Flag: onFlag,
  Move: onMove,
  Undo: onUndo,
  ...Object.fromEntries(undoable.map(([type, handle]) => [type, (received: Received) => handle(received, true)])),
  Accept: (received) => (isQuoteAnswer(received) ? onQuoteApproval(received) : onAnswer(received, true)),
}

/** A server passes a like or a reply on to an author's followers, who may include its sender. Only the signature is checked. */
async function dropOwnActivity(deps: BridgeDeps, fetcher: Did, request: SignedRequest): Promise<void> {
  const signer = await signerOf(deps, request)
  if (!signer || sameOrigin(signer, deps.origin())) throw new VivimError('forbidden', 'The actor is an account on this node.')
  await authenticate(deps, fetcher, signer, request, {})
}

export function createInbox(
  deps: BridgeDeps,
  fetchPost: FetchPost,
  readers: Readers,
  approvals: GivenApprovals,
): Required<Bridge>['receive'] {
  const threads = createThreads(deps, fetchPost)
  const forward = createForward(deps)
  const handlers = Object.entries({ ...fixedHandlers, QuoteRequest: createQuoteRequests(deps, approvals) })
  const receive: Required<Bridge>['receive'] = async ({ url, headers, body, json: activity }) => {
    const current = deps.origin()
    checkDocument(activity, body.length)
    const id = requiredId(activity, 'id')
    const from = requiredId(activity, 'actor')
    if (!activity['type']) throw new VivimError('bad-request', 'The activity has no type.')
    const sender = new URL(from)
    if (!deps.delivery.allowsHost(sender.host)) throw new VivimError('domain-blocked')
    if (!sameOrigin(id, from)) throw new VivimError('forbidden', 'The activity’s id is not on its actor’s host.')

    const fetcher = found((await homeAccounts(deps, 1))[0])
    const named = (origin: string): boolean => origin.endsWith(`//${headers.host}`)
    const origin = named(current) ? current : ((await originsOf(deps.context, fetcher)).find(named) ?? current)
    const request = { method: 'POST', url: origin + url, headers, body }
    const common = { deps, fetchPost, threads, readers, forward, activity, id, fetcher, time: deps.context.clock.now() }
    if (sender.origin === current) return dropOwnActivity(deps, fetcher, request)
    const forwarder = await findForwarder(deps, request, activity)
    // The author's own proof, if there is one, spares the fetch.
    const proved = activity['proof'] !== undefined
    const direct = (): Promise<Signer> => authenticate(deps, fetcher, from, request, activity)
    const signer = forwarder
      ? proved && (await direct().catch(ignoreRefusal))
      : await direct().catch((error: unknown) => {
          // A deleted account has no key left to check. Its server's 410 confirms the deletion instead.
          const gone = isVivimError(error) && error.cause instanceof Gone
          if (!gone || !hasType(activity, 'Delete') || idOf(activity['object']) !== from) throw error
        })
    if (!signer && forwarder)
      return onForwarded({ ...common, ...(await authenticate(deps, fetcher, forwarder, request, {})) }, activity)
    if (!signer) return forgetActor(deps, from, id)
    const handle = handlers.find(([type]) => hasType(activity, type))?.[1]
    if (handle) await handle({ ...common, ...signer })
    else deps.notShown.count('unknown-type')
  }
  // A repeat has changed nothing. Some servers send an activity again after every answer but a success.
  return (request) => receive(request).catch(ignoreErrors('envelope-replayed'))
}
