/** Kinds of messages and requests between accounts. Bodies are DAG-CBOR values: JSON plus bytes. */
import type { z } from 'zod'
import { type Did, didPattern } from '../../contract/ids.ts'

/** A DID for a VIVIM account, or the actor URL of any other Fediverse account. */
export type ActorId = string
export const isDid = (id: ActorId): id is Did => didPattern.test(id)

export interface MessageKind<Body> {
  /** Permanent name, for example `people.follow`. */
  readonly type: string
  readonly schema: z.ZodType<Body>
}
export interface RequestKind<Body, Reply> extends MessageKind<Body> {
  readonly reply: z.ZodType<Reply>
}

/** A queued message of at most 200 KiB, or a statement for `sign`. */
export const defineMessage = <Body>(type: string, schema: z.ZodType<Body>): MessageKind<Body> => ({ type, schema })
/** A request that is answered at once. The body and the reply are each at most 700 KiB. */
export const defineRequest = <Body, Reply>(
  type: string,
  schema: z.ZodType<Body>,
  reply: z.ZodType<Reply>,
): RequestKind<Body, Reply> => ({ type, schema, reply })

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
}
