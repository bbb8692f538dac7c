/** The records of Delta Chat. They are in the log, so a backup and a second computer have them. */
import { z } from 'zod'
import { defineCollection, lastWriter, type RecordBatch, type RecordReader, type Records } from '../../base/records/index.ts'
import { count, did, time } from '../../contract/api/fields.ts'
import { phoneNotices } from '../../contract/api/social/delta-chat.ts'
import { fileLanguages } from '../../contract/social/share-file.ts'

const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
const language = z.enum(fileLanguages).catch('en')

const login = z.object({ host: z.string(), address: z.string(), password: z.string() })

const identity = z.object({
  /** The first address. `ownAddresses` has the current ones. */
  login,
  privateKey: bytes,
  fingerprint: z.string(),
  /** The account's encryption key at sign-up. Once that is replaced, a revoked device may know the password and the key. */
  accountKey: z.string(),
})
export type Identity = z.output<typeof identity> & {
  /** Never stored. The concurrent identity that lost to this one. */
  loser?: Identity
}
export const SELF = 'self'
export const identities = defineCollection<Identity>({
  name: 'delta-chat.identity',
  source: 'none',
  subject: 'account',
  schema: identity,
  merge: (older, newer) => (older.accountKey === newer.accountKey ? older : { ...newer, loser: older }),
  repeated: 'key',
})
export const storedIdentity = (records: Records): Promise<Identity | undefined> =>
  records.cached([identities], SELF, () => records.get(identities, SELF))

/** By the identity's fingerprint: its addresses, and its public key that lists the current ones as of `time`. */
const addresses = z.object({ logins: z.array(login.extend({ retired: time.nullable() })), key: bytes, time })
export type Addresses = z.output<typeof addresses>
export const ownAddresses = defineCollection<Addresses>({
  name: 'delta-chat.addresses',
  source: 'none',
  subject: 'account',
  schema: addresses,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/**
 * By the identity's fingerprint: the key epoch after the revocation of a device that was not lost. The identity stays in use until
 * the next revocation. A device cannot predict the epoch that its own revocation gives, so it cannot write this for itself.
 */
export const keptEpochs = defineCollection({
  name: 'delta-chat.kept-epoch',
  source: 'none',
  subject: 'none',
  schema: z.string(),
  merge: lastWriter,
  repeated: 'key',
})

const earlyShare = z.object({ share: z.string(), mail: z.string(), edition: z.string(), time })

/** The secret of one link, by the id of its invite. */
const token = z.object({
  token: z.string(),
  /** The fingerprint of the identity that the link names. */
  identity: z.string(),
  expires: time,
  language,
  earlierPosts: z.boolean().optional(),
  isForOwnPhone: z.boolean().optional(),
  /** The friend whom the link invites again. */
  replaces: did.optional(),
  /** The address that asked first, and when. Any other phone needs the user's consent. */
  address: z.string().optional(),
  started: time.optional(),
  /** How often the account's key was sent to that address. */
  answers: count,
  /** The share that was sent before the key. */
  early: earlyShare.optional(),
  /** How often the key was sent to a phone that cannot join by itself. */
  lateAnswers: count.optional(),
  /** The fingerprint in each request that was put before the user. */
  asked: z.array(z.string()).optional(),
  /** The phone that has joined with it. The link then counts as expired, so the user is asked about any other phone. */
  used: z.object({ fingerprint: z.string(), address: z.string().optional(), expires: time }).optional(),
})
export type Token = z.output<typeof token>
export const tokens = defineCollection<Token>({
  name: 'delta-chat.token',
  source: 'none',
  subject: 'account',
  schema: token,
  merge: (older, newer) => (!newer.used && (older.used || (older.address && older.address !== newer.address)) ? older : newer),
  deletionWins: true,
})

/** For the link with which a phone has joined. One that belongs to no invite is erased. */
export async function markUsed(batch: RecordBatch, id: string, fingerprint: string): Promise<void> {
  const found = await batch.get(tokens, id)
  if (!found || found.used) return
  if (found.isForOwnPhone || found.replaces) return batch.delete(tokens, id)
  const used = { fingerprint, address: found.address, expires: found.expires }
  // Computers on 0.5.0 do not know `used`. They admit nobody with a link that is bound to no address and has expired.
  batch.put(tokens, id, { ...found, used, address: undefined, early: undefined, expires: 0 })
}

/** A phone that is about to join. If the user must agree first, this waits among their requests. */
export const applicant = z.object({
  /** The id of its token. */
  token: z.string(),
  identity: z.string(),
  fingerprint: z.string(),
  /** In base64. */
  key: z.string(),
  addresses: z.array(z.string()),
  keyTime: time,
  name: z.string(),
  language,
  /** It is the phone that asked first. */
  isFirst: z.boolean(),
  early: earlyShare.optional(),
  share: z.string().optional(),
  circle: z.object({ id: z.string(), since: time }).optional(),
})
export type Applicant = z.output<typeof applicant>

/** A Delta Chat profile that has joined. It stays after its removal, so that deletions still reach it. */
const peer = z.object({
  id: did,
  fingerprint: z.string(),
  key: bytes,
  addresses: z.array(z.string()),
  /** The date of the mail that `key` comes from. */
  keyTime: time,
  /** The date of the self-signature that `addresses` come from, if it is newer than those in `key`. */
  listedAt: time.optional(),
  /** The chat's timer for disappearing messages, and the date of the mail that set it. */
  timer: z.object({ seconds: count, time }).optional(),
  /** The fingerprint of the identity that it joined. */
  identity: z.string(),
  language,
  isFriend: z.boolean(),
  /** Set if this is a former chat of that friend: see `former.ts`. */
  successor: did.optional(),
  own: z.object({ name: z.string(), approved: z.boolean(), notices: phoneNotices, created: time }).optional(),
})
export type Peer = z.output<typeof peer>
export const peers = defineCollection<Peer>({
  name: 'delta-chat.peer',
  source: 'none',
  subject: { person: 'key' },
  schema: peer,
  group: ({ fingerprint }) => fingerprint,
  // A removal wins over a concurrent change.
  merge: (older, newer) => ({ ...newer, isFriend: older.isFriend && newer.isFriend, own: older.own && newer.own }),
  repeated: 'combined',
})
export const allPeers = (records: Records): Promise<Peer[]> =>
  records.cached([peers], 'all', async () => (await records.all(peers)).map(({ value }) => value))

/** A removed friend's key can return under the id of another friend, who then counts. */
export async function peerWithKey(records: RecordReader, fingerprint: string): Promise<Peer | undefined> {
  const all = (await records.all(peers, fingerprint)).map(({ value }) => value)
  return all.find(({ isFriend, own }) => isFriend || own) ?? all[0]
}

/** What a mail in either direction stands for, by `mailKey`. Quotes and edits name a Message-ID, and a known one is a replay. */
const mail = z.object({
  peer: did,
  mail: z.string(),
  kind: z.enum(['post', 'reply', 'chat', 'other']),
  /** The id of the post, reply or chat message. */
  id: z.string(),
  isOwn: z.boolean(),
  time,
  /** Empty once an own mail is deleted. For a post: the edition that was sent, and absent while it is uncertain that the mail left. */
  edition: z.string().optional(),
  /** For a post: an edit has replaced the mail's first edition. */
  isEdited: z.boolean().optional(),
  /** For a post: its files have yet to be sent. */
  lacksFiles: z.boolean().optional(),
  /** The mail has one of a post's files, with this hash. */
  file: z.string().optional(),
  /** For an own mail: it was read, quoted or reacted to. */
  isSeen: z.boolean().optional(),
  /** Only the caption has arrived. The mail with this Message-ID brings its file. */
  awaitsFile: z.boolean().optional(),
})
export type MailRecord = z.output<typeof mail>
export const mailKey = (to: string, id: string): string => `${to} ${id}`
export const mails = defineCollection<MailRecord>({
  name: 'delta-chat.mail',
  source: 'post',
  subject: 'delivery',
  schema: mail,
  group: ({ peer: who, id, kind }) => (kind === 'other' ? undefined : mailKey(who, id)),
  merge: lastWriter,
  repeated: 'bookkeeping',
})
/** The mails that carried a post, reply or chat message, oldest first. */
export const mailsOf = async (records: RecordReader, who: string, id: string): Promise<MailRecord[]> =>
  (await records.all(mails, mailKey(who, id))).map(({ value }) => value).sort((a, b) => a.time - b.time)

/** An own post, reply or chat message. */
export const item = z.object({ kind: z.enum(['post', 'reply', 'chat']), id: z.string() })
export type Item = z.output<typeof item>

/** By `mailKey` of its id: an item whose latest state is not known to have reached a phone. */
const pendingItem = item.extend({
  peer: did,
  /** The latest mail about it, and when that left. */
  last: z.string(),
  time,
  /** When a relay may delete the first of its unproven mails. */
  expires: time,
  /** The unproven mails that the phone shows as messages, and so can send a receipt for. */
  shown: z.array(z.string()),
  /** An edit or a deletion is among its mails. These get no receipt of their own. */
  hasChange: z.boolean().optional(),
  /** It may be lost although it has not expired: an edit may have overtaken its message, or the friend has changed relays. */
  isDoubtful: z.boolean().optional(),
  /** The friend wrote while it waited at their relay, so they were not absent. */
  wasOnline: z.boolean().optional(),
  /** When it was queued to be sent again. */
  queued: time.optional(),
})
export type PendingItem = z.output<typeof pendingItem>
export const pendingItems = defineCollection<PendingItem>({
  name: 'delta-chat.pending',
  source: 'in transit',
  subject: 'delivery',
  schema: pendingItem,
  group: ({ peer: who }) => who,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/** By `mailKey` of the outbox's id: a message that is not known to have arrived. Release 0.4.0 did not note its `items`. */
export const unconfirmed = defineCollection({
  name: 'delta-chat.unconfirmed',
  source: 'none',
  subject: 'delivery',
  schema: z.object({ peer: did, time, items: z.array(z.string()).optional() }),
  group: ({ peer: who }) => who,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/** By peer: a share that went out before the key, and is sent again at `due` unless it was seen. */
export const earlyShares = defineCollection({
  name: 'delta-chat.early-share',
  source: 'none',
  subject: 'none',
  schema: z.object({ share: z.string(), mail: z.string(), due: time }),
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/** By Message-ID: what an own phone was told of. */
const announcement = z.object({
  phone: did,
  kind: z.enum(['post', 'reply', 'chat']),
  id: z.string(),
  /** A hash of the excerpt, if the phone got one. */
  excerpt: z.string().optional(),
})
export type Announcement = z.output<typeof announcement>
export const announcements = defineCollection<Announcement>({
  name: 'delta-chat.announcement',
  source: 'none',
  subject: 'none',
  schema: announcement,
  merge: lastWriter,
  repeated: 'bookkeeping',
})
