/** Says which messages to a Fediverse account depend on each other, so that a refused one holds up no others. */
import type { MessageKind, Outgoing, Subject } from '../../../network/delivery/index.ts'
import { likeMessage, replyDeleteMessage, replyMessage, replyUpdateMessage, reshareMessage } from '../../feed/index.ts'
import { acceptMessage, blockMessage, followMessage, profileMessage, rejectMessage, unfollowMessage } from '../../people/index.ts'
import { postDelete, postPublish, postUpdate } from '../../sharing/index.ts'
import { movedMessage } from '../moves.ts'
import { type Quote, quoteAnswerMessage, quotedMessage } from '../quotes.ts'
import { type Document, hasType, idOf } from '../vocabulary.ts'
import { forwardMessage } from './forward.ts'
import { approvalDeleteMessage } from './given-approvals.ts'

const sets = (name: string): Subject => ({ name, revokes: false })
const revokes = (name: string): Subject => ({ name, revokes: true })
const approval = ({ post, quote }: Quote): string => `approval ${post} ${quote}`
/** The body was validated when it was queued. */
const rule = <Body>({ type }: MessageKind<Body>, subject: (body: Body) => Subject) =>
  [type, (body: unknown) => subject(body as Body)] as const

const rules = new Map([
  rule(followMessage, () => sets('following')),
  rule(unfollowMessage, () => revokes('following')),
  rule(acceptMessage, () => sets('follower')),
  rule(rejectMessage, () => revokes('follower')),
  rule(blockMessage, () => revokes('block')),
  rule(profileMessage, () => sets('profile')),
  rule(movedMessage, () => sets('address')),
  rule(postPublish, ({ key }) => sets(`post ${key}`)),
  rule(postUpdate, ({ key, audience, limited }) => (audience === 'public' && !limited ? sets : revokes)(`post ${key}`)),
  rule(quotedMessage, ({ key }) => sets(`post ${key}`)),
  rule(quoteAnswerMessage, (quote) => sets(approval(quote))),
  rule(approvalDeleteMessage, (quote) => revokes(approval(quote))),
  rule(postDelete, ({ key }) => revokes(`post ${key}`)),
  rule(replyMessage, ({ key }) => sets(`reply ${key}`)),
  rule(replyUpdateMessage, ({ key }) => sets(`reply ${key}`)),
  rule(replyDeleteMessage, ({ key }) => revokes(`reply ${key}`)),
  rule(likeMessage, ({ post, active }) => (active ? sets : revokes)(`like ${post.id}`)),
  rule(reshareMessage, ({ post, active }) => (active ? sets : revokes)(`reshare ${post.id}`)),
  rule(forwardMessage, (body) => {
    const activity: Document = JSON.parse(body.activity)
    return (hasType(activity, 'Delete') ? revokes : sets)(`forward ${idOf(activity['object'])}`)
  }),
])

export const subjectOf = ({ type, body }: Outgoing): Subject | undefined => rules.get(type)?.(body)
