/** The records of Delta Chat. They are in the log, so a backup and a second computer have them. */
import { z } from 'zod'
import { defineCollection, type RecordReader, type Records } from '../../base/records/index.ts'
import { count, did, time } from '../../contract/api/fields.ts'
import { phoneNotices } from '../../contract/api/social/delta-chat.ts'
import { fileLanguages } from '../../contract/social/share-file.ts'

const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
const language = z.enum(fileLanguages).catch('en')

const identity = z.object({
  login: z.object({ host: z.string(), address: z.string(), password: z.string() }),
  privateKey: bytes,
  fingerprint: z.string(),
  /** The account's encryption key at sign-up. Once that is replaced, a revoked device may know the password and the key. */
  accountKey: z.string(),
})
export type Identity = z.output<typeof identity>
export const SELF = 'self'
export const identities = defineCollection<Identity>({
  name: 'delta-chat.identity',
  schema: identity,
  merge: (older, newer) => (older.accountKey === newer.accountKey ? older : newer),
})
export const storedIdentity = (records: Records): Promise<Identity | undefined> =>
  records.cached([identities], SELF, () => records.get(identities, SELF))

/** The secret of one link, by the id of its invite. It is erased when the phone has joined. */
const token = z.object({
  token: z.string(),
  /** The fingerprint of the identity that the link names. */
  identity: z.string(),
  expires: time,
  language,
  earlierPosts: z.boolean().optional(),
  isForOwnPhone: z.boolean().optional(),
  /** The address that asked first. No other can use the token. */
  address: z.string().optional(),
  /** How often the account's key was sent to that address. */
  answers: count,
  /** The share that was sent before the key. */
  early: z.object({ share: z.string(), mail: z.string(), edition: z.string(), time }).optional(),
})
export type Token = z.output<typeof token>
export const tokens = defineCollection<Token>({
  name: 'delta-chat.token',
  schema: token,
  merge: (older, newer) => (older.address && older.address !== newer.address ? older : newer),
})

/** A Delta Chat profile that has joined. It stays after its removal, so that deletions still reach it. */
const peer = z.object({
  id: did,
  fingerprint: z.string(),
  key: bytes,
  addresses: z.array(z.string()),
  /** The date of the mail that `key` and `addresses` come from. */
  keyTime: time,
  /** The fingerprint of the identity that it joined. */
  identity: z.string(),
  language,
  isFriend: z.boolean(),
  own: z.object({ name: z.string(), approved: z.boolean(), notices: phoneNotices, created: time }).optional(),
})
export type Peer = z.output<typeof peer>
export const peers = defineCollection<Peer>({
  name: 'delta-chat.peer',
  schema: peer,
  group: ({ fingerprint }) => fingerprint,
  // A removal wins over a concurrent change.
  merge: (older, newer) => ({ ...newer, isFriend: older.isFriend && newer.isFriend, own: older.own && newer.own }),
})
export const allPeers = (records: Records): Promise<Peer[]> =>
  records.cached([peers], 'all', async () => (await records.all(peers)).map(({ value }) => value))

/** What a mail in either direction stands for, by `mailKey`. Quotes and edits name a Message-ID, and a known one is a replay. */
const mail = z.object({
  peer: did,
  mail: z.string(),
  kind: z.enum(['post', 'reply', 'chat', 'other']),
  /** The id of the post, reply or chat message. */
  id: z.string(),
  isOwn: z.boolean(),
  time,
  /** For a post: the edition that the phone has. Absent while it is uncertain that the mail left, and empty once it is deleted. */
  edition: z.string().optional(),
  /** For an own mail: it was read, quoted or reacted to. */
  isSeen: z.boolean().optional(),
  /** Only the caption has arrived. The mail with this Message-ID brings its file. */
  awaitsFile: z.boolean().optional(),
})
export type MailRecord = z.output<typeof mail>
export const mailKey = (to: string, id: string): string => `${to} ${id}`
export const mails = defineCollection<MailRecord>({
  name: 'delta-chat.mail',
  schema: mail,
  group: ({ peer: who, id, kind }) => (kind === 'other' ? undefined : mailKey(who, id)),
})
/** The mails that carried a post, reply or chat message, oldest first. */
export const mailsOf = async (records: RecordReader, who: string, id: string): Promise<MailRecord[]> =>
  (await records.all(mails, mailKey(who, id))).map(({ value }) => value).sort((a, b) => a.time - b.time)

/** By `mailKey` of the outbox's id: a message that was sent at `time`, and is not known to have arrived. */
export const unconfirmed = defineCollection({
  name: 'delta-chat.unconfirmed',
  schema: z.object({ peer: did, time }),
  group: ({ peer: who }) => who,
})

/** By peer: a share that went out before the key, and is sent again at `due` unless it was seen. */
export const earlyShares = defineCollection({
  name: 'delta-chat.early-share',
  schema: z.object({ share: z.string(), mail: z.string(), due: time }),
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
export const announcements = defineCollection<Announcement>({ name: 'delta-chat.announcement', schema: announcement })
