/** Matches an Accept or a Reject with the Follow, reply, like or reshare that it answers. Any other changes nothing. */
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { acceptMessage, rejectMessage } from '../../people/index.ts'
import { ownersOf } from '../local.ts'
import { type SentActivity, sentName } from '../store.ts'
import { documentsOf, hasType, idOf, sameOrigin } from '../vocabulary.ts'
import { acceptChange, type Received, rememberForUndo, requiredId } from './received.ts'

/** The id of an own activity or object starts with its actor's. */
const ownId = /^(.+)\/(activities|replies|posts)\/([\w-]+)(?:\/activity)?$/

export async function onAnswer(received: Received, accepted: boolean): Promise<void> {
  const { deps, activity, actor } = received
  const [embedded = {}] = documentsOf(activity['object'])
  const [, owner, kind, key = ''] = ownId.exec(idOf(activity['object']) ?? '') ?? []
  // Some servers describe the Follow, and leave out its id or give it one of their own.
  const describesFollow = embedded['type'] ? hasType(embedded, 'Follow') : idOf(embedded['object']) === actor.id
  if (describesFollow && (idOf(embedded['object']) ?? actor.id) !== actor.id)
    throw new VivimError('forbidden', 'The Follow was for another actor.')
  const sender = (describesFollow && idOf(embedded['actor'])) || owner || idOf(activity['object']) || ''
  const [account] = await ownersOf(deps, [sender])
  // GoToSocial also tells an author's followers whose replies were approved.
  if (!account) return deps.notShown.count('unknown-object')
  if (kind === 'replies') return onReplyAnswer(received, account, key, accepted)

  const sent = kind && (await deps.store.recall<SentActivity>(account, 'out', sentName(key)))
  if (sent && ['Like', 'Announce'].includes(sent.type)) return accepted ? undefined : onRejectedReaction(received, account, sent)
  const isFollow = sent
    ? sent.type === 'Follow' && sent.object === actor.id
    : describesFollow || (kind ? key === (await deps.people.followId(account, actor.id)) : !embedded['type'])
  if (!isFollow) return deps.notShown.count('unknown-object')
  // Mastodon gives all its Accepts one id.
  const answer = { ...received, id: `${received.id} ${idOf(activity['object'])}` }
  const message = accepted ? acceptMessage : rejectMessage
  await acceptChange(answer, account, { subject: 'answer', active: accepted }, message, { profile: actor.profile })
  if (accepted) await rememberForUndo(received, account, 'Accept', sender)
}

async function onReplyAnswer(received: Received, account: Did, reply: string, accepted: boolean): Promise<void> {
  const { deps, activity, actor } = received
  // Before 0.19, GoToSocial's Accept was itself the approval.
  const proof = accepted ? (idOf(activity['result']) ?? received.id) : undefined
  const approvedBy = proof && sameOrigin(proof, actor.id) ? proof : undefined
  const decision = { from: actor.id, approval: accepted ? 'approved' : 'rejected', approvedBy } as const
  if (!(await deps.feed.decideReply(account, reply, decision))) return deps.notShown.count('unknown-object')
  if (accepted) await rememberForUndo(received, account, 'Accept')
}

/** Takes back a like or reshare, if it is the latest of that post and the post's author rejected it. */
async function onRejectedReaction(
  { deps, activity, actor }: Received,
  account: Did,
  { type, object }: SentActivity,
): Promise<void> {
  const place = await deps.feed.locate(account, object)
  const target = place?.parent ?? place?.post
  const latest = await deps.store.recall(account, 'out', `${type} ${object}`)
  if (target?.author !== actor.id || latest?.id !== requiredId(activity, 'object')) return deps.notShown.count('unknown-object')
  await deps.feed.undoReaction(account, type === 'Like' ? 'like' : 'reshare', target.id)
}
