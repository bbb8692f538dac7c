/**
 * The messages and requests that only nodes of release 0.2.0 and earlier need. These formats are permanent.
 *
 * A comparison starts with `reconcile.summary`, which sends a digest of the sender's marks. The reply is null if the digests are equal.
 * Otherwise it has up to 1,000 marks: each shared circle's epoch, group's revision, chat's highest numbers and scope's root hash. A restored
 * owner's mark for a circle is `held` until the members confirm its list, and a former member answers that by leaving again.
 *
 * An item's branch is the first three hex digits of the SHA-256 of its id. A branch's hash is the sum of its digests modulo 2⁴⁸, over the
 * epochs that both accounts may see. One comparison fetches up to 100 pages of a scope.
 */
import { z } from 'zod'
import { count } from '../../contract/api/fields.ts'
import { chatId } from '../../contract/api/social/chats.ts'
import { circleId } from '../../contract/social/policy.ts'
import { control, defineMessage, defineRequest } from '../../network/delivery/index.ts'
import { signedEpoch } from '../circles/index.ts'
import { keptRelations } from '../people/index.ts'
import { DEPTH, DIGEST_BYTES, MAX_SUBJECTS } from '../reconcile/index.ts'
import { NODES_PER_REQUEST } from './tree-walk.ts'

export const DIGESTS_PER_FETCH = 20_000
export const ITEMS_PER_FETCH = 200

const bytes = (most: number) => z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length <= most)
const name = z.string().max(200)
const prefix = z
  .string()
  .max(DEPTH)
  .regex(/^[0-9a-f]*$/)

/**
 * For nodes without `catch-up`: compares two hash trees. Gives the hashes of each branch's 16 children. The reply has a bit for
 * each child that differs.
 * @since 0.1.0
 */
export const compareRequest = defineRequest(
  'reconcile.compare',
  'group',
  z.object({ scope: name, nodes: z.array(z.object({ prefix, children: bytes(16 * DIGEST_BYTES) })).max(NODES_PER_REQUEST) }),
  z.array(count.max(0xffff)).max(NODES_PER_REQUEST),
)
/**
 * Asks for the items in some branches whose digests are not in `have`. An item without a body cannot be passed on. For nodes
 * without `catch-up`.
 * @since 0.1.0
 */
export const fetchRequest = defineRequest(
  'reconcile.fetch',
  'group',
  z.object({
    scope: name,
    prefixes: z.array(prefix).max(NODES_PER_REQUEST),
    have: bytes(DIGESTS_PER_FETCH * DIGEST_BYTES),
    after: name,
  }),
  z.object({
    items: z
      .array(z.object({ id: name, version: count, removed: z.boolean(), body: bytes(256 * 1024).optional() }))
      .max(ITEMS_PER_FETCH),
    more: z.boolean(),
  }),
)

/** Asks a node without `catch-up` to return the asker's own statements about follows and its profile. @since 0.1.0 */
export const relationsRequest = defineRequest('people.get-relations', 'person', z.object({}), keptRelations)

const inCircle = { stream: ({ circle }: { circle: string }) => circle, urgent: true }
/** Asks a circle's owner for a complete `circle.update`. @since 0.1.0 */
export const circleRefresh = defineMessage('circle.refresh', control.members, z.object({ circle: circleId }), inCircle)
/** Asks a node without `catch-up` for a circle's signed settings, members, key and contact cards. @since 0.1.0 */
export const rosterRequest = defineRequest(
  'circle.get-roster',
  control.members,
  z.object({ circle: circleId }),
  z.object({ epoch: signedEpoch.nullable(), cards: z.array(bytes(Infinity)).max(100) }),
)
/** Asks a member for the key of a parked post. Unlike a request, this and its answer can wait in a mailbox. @since 0.1.0 */
export const keyWanted = defineMessage('circle.key-wanted', control.members, z.object({ circle: circleId, epoch: circleId }), {
  ...inCircle,
  optional: true,
})
/** The answer to `circle.key-wanted`: an epoch's key, with the owner's statement. @since 0.1.0 */
export const keyOffered = defineMessage('circle.key', control.members, signedEpoch, {
  allowance: 'control',
  urgent: true,
  optional: true,
})

/** Asks a node without `catch-up` for a chat's `chats.roster` statement. @since 0.1.0 */
export const chatRosterRequest = defineRequest(
  'chats.get-roster',
  control.members,
  z.object({ chat: chatId }),
  bytes(Infinity).nullable(),
)
/**
 * From a restored node, with the chats that it shares with the recipient. The recipient invites it to the others.
 * @since 0.2.0
 */
export const restoredMessage = defineMessage(
  'chats.restored',
  control.members,
  z.object({ known: z.array(chatId).max(MAX_SUBJECTS) }),
  {
    optional: true,
  },
)
