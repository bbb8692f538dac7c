/** Kinds of messages and requests between accounts. Bodies are DAG-CBOR values: JSON plus bytes. */

import type { z } from 'zod'
import { type Did, didPattern } from '../../../contract/ids.ts'
import { isPhoneFriend } from '../../../contract/social/phone-friend.ts'

/** A DID for a VIVIM account, the actor URL of any other Fediverse account, or the id of a friend on Delta Chat. */
export type ActorId = string
/** Whether `id` is a VIVIM account. Everyone else is reached through a bridge. */
export const isDid = (id: ActorId): id is Did => didPattern.test(id) && !isPhoneFriend(id)

export interface MessageOptions<Body> {
  /**
   * Names the circle, chat or post that a message belongs to. Order is kept only within a stream, so a message that its
   * recipient cannot take yet delays no other stream. The default is the type's prefix, for example `people`.
   */
  stream?(body: Body, account: Did): string
  /** Revocations, removals and keys. They overtake all content, so their handlers must not depend on arriving after it. */
  readonly urgent?: boolean
  /**
   * Lets the handler fill more of the recipient's quota: see `allowances`. A `protective` message must only take things away,
   * and write nothing when it is repeated.
   */
  readonly allowance?: 'protective' | 'control'
  /** Older nodes may not know the type, so a rejection is not reported. */
  readonly optional?: boolean
  /** `recipients` reports who has confirmed the message. Its handlers return only once it is stored and readable. */
  readonly tracked?: boolean
}
export interface MessageKind<Body> extends MessageOptions<Body> {
  /** Permanent name, for example `people.follow`. */
  readonly type: string
  readonly schema: z.ZodType<Body>
}
export interface ExpectedRequest {
  readonly kind: { readonly type: string }
  readonly body: unknown
}
export interface RequestKind<Body, Reply> extends MessageKind<Body> {
  readonly reply: z.ZodType<Reply>
  /**
   * The reply may come through a mailbox, after `requestLater`. `ahead`: it is usually mailed unasked, with the message that
   * leads to the request: see `SendOptions.answers`.
   */
  readonly storable?: 'asked' | 'ahead'
  /** The requests that the asker will make next. If the reply is mailed, so are theirs. */
  leadsTo?(body: Body, reply: Reply): readonly ExpectedRequest[]
}

/** A queued message of at most 200 KiB, or a statement for `sign`. */
export const defineMessage = <Body>(
  type: string,
  schema: z.ZodType<Body>,
  options?: MessageOptions<NoInfer<Body>>,
): MessageKind<Body> => ({ type, schema, ...options })
/** A request that is answered at once. The body and the reply are each at most 700 KiB. */
export const defineRequest = <Body, Reply>(
  type: string,
  schema: z.ZodType<Body>,
  reply: z.ZodType<Reply>,
  options?: Pick<RequestKind<NoInfer<Body>, NoInfer<Reply>>, 'storable' | 'leadsTo'>,
): RequestKind<Body, Reply> => ({ type, schema, reply, ...options })

export interface Incoming<Body> {
  /** The recipient, an account on this node. */
  readonly account: Did
  /** The verified sender. */
  readonly from: ActorId
  /** Unique per sender, and the same on every retry. */
  readonly id: string
  /** When the sender wrote it, in epoch milliseconds. Increases with each message that a VIVIM node sends. */
  readonly time: number
  readonly body: Body
  /** The handler has thrown `Parked` for this copy before. */
  readonly wasParked?: boolean
}
