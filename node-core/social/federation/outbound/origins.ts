/** Chooses the addresses under which a message is sent: for a change, those under which the recipient knows the object. */
import type { Outgoing } from '../../../network/delivery/index.ts'
import { replyDeleteMessage, replyMessage, replyUpdateMessage } from '../../feed/index.ts'
import { acceptMessage, rejectMessage } from '../../people/index.ts'
import { postDelete, postIdOf, postPublish, postUpdate } from '../../sharing/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { readBy } from '../known-ids.ts'
import { movedMessage, originsOf } from '../moves.ts'
import { quotedMessage } from '../quotes.ts'
import { approvalDeleteMessage } from './given-approvals.ts'

const creations = [postPublish.type, replyMessage.type]
const changes = [postUpdate.type, postDelete.type, replyUpdateMessage.type, replyDeleteMessage.type, quotedMessage.type]

const isReplyEdit = ({ type, body }: Outgoing): boolean => type === replyMessage.type && 'edited' in (body as object)

const objectOf = ({ account, body }: Outgoing): string => postIdOf(account, (body as { key: string }).key)

/** The name under which the origin of this message is noted, if later messages depend on it. */
export const introducedBy = (message: Outgoing, to: string): string | undefined =>
  creations.includes(message.type) && !isReplyEdit(message)
    ? objectOf(message)
    : message.type === acceptMessage.type
      ? `follower ${to}`
      : undefined

export async function originsFor(deps: BridgeDeps, message: Outgoing, to: string): Promise<string[]> {
  const { account, type } = message
  const { knownIds } = deps
  const current = deps.origin()
  if (type === movedMessage.type) return [movedMessage.schema.parse(message.body).from]
  if (type === approvalDeleteMessage.type) return [new URL(approvalDeleteMessage.schema.parse(message.body).url).origin]
  if (type === rejectMessage.type) {
    const accepted = await knownIds.origins(account, `follower ${to}`)
    // A request that is being declined was made to the current address.
    return [...new Set([current, ...(accepted?.slice(-1) ?? [])])]
  }
  if (!changes.includes(type) && !isReplyEdit(message)) return [current]
  const id = objectOf(message)
  const [delivered, read] = await Promise.all([knownIds.origins(account, id), knownIds.origins(account, readBy(id, to))])
  // A server may take an Update with an unknown id for a new post.
  if (read && type === postUpdate.type && !(await deps.people.isFollower(account, to))) return read
  const known =
    delivered || read ? [...(delivered ?? []), ...(read ?? [])] : [current, ...(await originsOf(deps.context, account))]
  return [...new Set(known)]
}
