/** The account's shares and their policies. */

import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { person, who } from '../../social/person.ts'
import { actions, circleId, consentAnswer, consentRule, decision, permissions, policy } from '../../social/policy.ts'
import { highlight, postContent, postId, postLimits } from '../../social/post.ts'
import { fileLanguages, MIN_FILE_PASSPHRASE } from '../../social/share-file.ts'
import {
  blobId,
  conversationId,
  count,
  cursor,
  limitOf,
  messageId,
  nothing,
  pageOf,
  retryKey,
  source,
  targetId,
  time,
  unitId,
} from '../fields.ts'
import { modelWait } from '../models.ts'
import { shareDelivery } from './delivery.ts'
import { digest, type SharePreview, sharePreview, stakeholderReason } from './share-preview.ts'

export const MAX_NAMED_PEOPLE = 500
export const MAX_PICTURES = 4
export const MAX_PICTURE_BYTES = 7 * 1024 * 1024

/** The most ids in `keep`, and in `accept`. */
export const MAX_CHOICES = 500
export const MAX_PHRASES = 100
export const MAX_PHRASE_LENGTH = 2000
export const MAX_HIGHLIGHT_INPUT = 20_000
export const HIGHLIGHT_MISSING = 'The highlight is not in the shared text.'
/** The most ids in `items`, and in `omit`. */
export const MAX_ITEMS = 2000
export const MAX_REMEMBERED_NAMES = 2000
const rememberedName = z.object({
  kind: z.enum(['name', 'organization', 'word']),
  spellings: z.array(z.string().min(1).max(1000)).max(200),
  number: z.int().min(1).describe('The number in its stand-in.'),
})
export type RememberedName = z.output<typeof rememberedName>

/** The most parts with a heading in one share. */
export const MAX_PARTS = 100
export const MAX_HEADING_LENGTH = 200
export const partHeading = z.strictObject({
  items: z.array(targetId).min(1).max(MAX_ITEMS).describe('The part: those of the share’s `items` that the heading stands over.'),
  text: z.string().max(MAX_HEADING_LENGTH).describe('Plain text. Empty: the part has only its number.'),
  from: messageId
    .optional()
    .describe('The prompt that `text` repeats. The heading then follows its corrections, and is dropped with it.'),
})
export type PartHeading = z.output<typeof partHeading>
const partDescription = z.object({
  item: targetId,
  conversation: conversationId,
  title: z.string().nullable().describe('The conversation’s.'),
  source,
  assistant: z.string().optional(),
  text: z.string().describe('Its start, as Markdown.'),
  heading: z.string().describe('A suggestion: its question or the conversation’s title. Empty if neither fits.'),
  from: partHeading.shape.from,
  private: z.boolean().optional().describe('True if its conversation is private, so that it cannot be shared.'),
})
export type PartDescription = z.output<typeof partDescription>

export const shareSource = z.object({
  items: z.array(targetId).max(MAX_ITEMS).optional().describe('The conversations, messages or units to share.'),
  headings: z
    .array(partHeading)
    .max(MAX_PARTS)
    .optional()
    .describe('Divides `items` into numbered parts. A part of which nothing is shared has no heading.'),
  omit: z
    .array(z.union([messageId, unitId]))
    .max(MAX_ITEMS)
    .optional()
    .describe('Messages and units of `items` to leave out.'),
  leaf: messageId.optional().describe('Selects a conversation’s branch; absent: the active one.'),
  include: z
    .array(z.enum(['hidden', 'system', 'reasoning', 'tools']))
    .max(4)
    .optional()
    .describe('Content that is otherwise left out of conversations and messages.'),
  toolOutput: z.boolean().optional().describe('False leaves out the results of the tool calls that `include` adds.'),
  attachments: z.boolean().optional().describe('False leaves out all files.'),
  summary: z
    .boolean()
    .optional()
    .describe('Begins with a summary of the turns that are shared whole. Its files, commits and errors come from tools.'),
  alt: z
    .array(z.strictObject({ unit: unitId, text: z.string().max(1500) }))
    .max(postLimits.attachments)
    .optional(),
  pictures: z
    .array(z.strictObject({ blob: blobId, alt: z.string().max(1500).optional() }))
    .max(MAX_PICTURES)
    .optional()
    .describe('Pictures from `shares.add-picture`, with their descriptions.'),
  title: z
    .string()
    .max(1000)
    .optional()
    .describe('Defaults to the conversation’s title, unless `headings` divide several conversations. Empty: no title.'),
  comment: z.string().max(5000).optional(),
  highlight: z
    .string()
    .max(MAX_HIGHLIGHT_INPUT)
    .optional()
    .describe(
      'The passage for the post’s card, of which about 700 characters count. It must be in the shared text. Empty: the default.',
    ),
  highlightUnit: unitId.optional().describe('The unit to look for `highlight` in first.'),
  cardUnit: unitId
    .optional()
    .describe('A picture, diagram or document to show on the card, if `highlight` is empty. Only this can put an upload there.'),
  versions: z
    .array(unitId)
    .max(MAX_CHOICES)
    .optional()
    .describe('The versions to share, from the preview’s `versions`. A document with none listed is shared in its last version.'),
  warning: z.string().max(500).optional(),
  quote: postId.optional(),
  quotePassage: z
    .string()
    .max(MAX_HIGHLIGHT_INPUT)
    .optional()
    .describe('With a new `quote`: the passage of that post to show instead of its start. About 500 characters count.'),
  keep: z.array(z.string().max(32)).max(MAX_CHOICES).optional().describe('Ids of redactions to undo.'),
  accept: z
    .array(z.string().max(32))
    .max(MAX_CHOICES)
    .optional()
    .describe('Ids of uncertain finds, other words and documents to redact.'),
  nameModel: modelWait.optional(),
  names: z
    .array(rememberedName)
    .max(MAX_REMEMBERED_NAMES)
    .optional()
    .describe('Set by the node: the names found so far, which edits and updates find again without the name model.'),
  hidePersonal: z
    .boolean()
    .optional()
    .describe('Redacts every personal detail in `uncertain` that `keep` does not list. Default: the account’s setting.'),
  hideSecrets: z.boolean().optional().describe('Redacts every possible secret in `uncertain` that `keep` does not list.'),
  unchecked: z
    .array(unitId)
    .max(postLimits.attachments)
    .optional()
    .describe('The files that may be sent although their content cannot be checked. Absent: all of them.'),
  anonymous: z.boolean().optional().describe('Redacts your own name too. The default for a file that does not name you.'),
  redact: z
    .array(z.string().trim().min(1).max(MAX_PHRASE_LENGTH))
    .max(MAX_PHRASES)
    .optional()
    .describe('More text to redact, wherever it occurs.'),
  region: z
    .string()
    .regex(/^[A-Z]{2}$/)
    .optional()
    .describe('A country whose national phone numbers are also redacted.'),
  stakeholders: z.array(who).max(20).optional().describe('Co-owners and other people to ask for consent.'),
})
export type ShareSource = z.output<typeof shareSource>

export const policyInput = z
  .strictObject({
    ...policy.shape,
    circles: z.array(circleId).max(20).describe('At most one, and then no `people`. A post from before 0.11.0 keeps its list.'),
    people: z.array(who).max(MAX_NAMED_PEOPLE),
    friends: z.boolean().describe('True adds to `people` everyone with whom the follow is mutual now.'),
    except: z.array(who).max(100),
    permissions: z.strictObject(permissions.shape).partial(),
  })
  .partial()
  .describe('Omitted fields keep their current or default value.')
export type PolicyInput = z.output<typeof policyInput>

/** Whether a share under `policy` would show a private post's text to people who may not have it. */
export function widensQuote(quoted: SharePreview['privateQuote'], policy: PolicyInput): boolean {
  if (!quoted) return false
  const { circles = [], people = [] } = policy
  const isNew = circles.some((id) => !quoted.circles.includes(id)) || people.some((id) => !quoted.people.includes(id))
  return Boolean(policy.public || policy.link || policy.friends || isNew)
}

const hostedLink = z.object({
  state: z
    .enum(['live', 'lost', 'expired', 'ended'])
    .describe('`lost`: the host no longer has it. `ended`: the share was revoked, changed or withheld.'),
  host: z.string(),
  expires: time.nullable().describe('As the host confirmed it.'),
  replies: z.boolean(),
  files: z.boolean().describe('False if the files were left out.'),
  invite: z.boolean(),
  deletingFrom: z.array(z.string()).describe('Hosts that have yet to confirm a deletion. Until then, a link there may open.'),
})

const waitReason = z.enum(['private', 'deleted', 'hidden-word', 'unchecked'])
export type WaitReason = z.output<typeof waitReason>

const shareState = z.enum(['draft', 'pending', 'scheduled', 'active', 'expired', 'revoked'])
export const share = z
  .object({
    id: postId,
    state: shareState.describe('`pending`: the consent rule is not met.'),
    waitsFor: waitReason
      .optional()
      .describe(
        'Why a scheduled or pending share will not leave: its conversation is private or deleted, it shows a word that is now hidden, or its text could not be checked.',
      ),
    awaitsMembers: z
      .boolean()
      .optional()
      .describe('True while its circles get nothing, because the node first reads its mail, which may change their members.'),
    title: z.string().nullable(),
    summary: z.string(),
    created: time,
    updated: time.nullable(),
    conversation: conversationId.optional().describe('Present if the share is of one conversation, and so can follow it.'),
    picked: z.boolean().optional().describe('True if it began with picked messages. Updates add what came after the sharing.'),
    turns: count.optional(),
    messages: count.optional(),
    policy,
    circles: z.array(z.object({ id: circleId, name: z.string() })),
    people: z.array(person).describe('The people named in the policy.'),
    link: z
      .string()
      .nullable()
      .describe('The secret link. Relative to this node if it has no public URL. Null for a token without `share`.'),
    url: z.string().nullable().describe('The page of a public share.'),
    reachable: z.boolean().optional().describe('For a link or a public share: whether the node has a working web address.'),
    linkWarning: z.string().optional().describe('Why others cannot open the link or page, in English.'),
    linkLostAt: time.optional().describe('Present if the node’s address has changed. Links sent before this time do not open.'),
    guestReplies: z.boolean().optional().describe('For a link share: whether people with the link may reply.'),
    hasFiles: z.boolean().optional().describe('For a link share: whether it has attachments.'),
    hostedLink: hostedLink.optional().describe('Present if the link is on a link host. `link` is then null unless it is live.'),
    views: count.describe('Counted only while there is a view limit.'),
    delivery: shareDelivery.nullable().describe('Null unless the share is active and has recipients.'),
    noRecipients: z
      .enum(['empty-circle', 'invited', 'invite-ended', 'no-followers', 'excluded', 'withdrawn'])
      .optional()
      .describe(
        'Why an active share is being sent to nobody. `invited`: it waits for someone to use an invite. `invite-ended`: its invite expired or was cancelled. `excluded`: its policy, a block or a later joining leaves everyone out. `withdrawn`: it has left its circles, or you can no longer post in them.',
      ),
    notTold: z
      .object({ total: count, people: z.array(person).describe('The first 20.') })
      .optional()
      .describe('Present while recipients of a revoked share have not confirmed the revocation.'),
    rule: consentRule,
    stakeholders: z.array(z.object({ person, reason: stakeholderReason, answer: consentAnswer.nullable() })),
  })
  .meta({ id: 'Share' })
export type Share = z.output<typeof share>

export const shareInput = {
  ...shareSource.shape,
  policy: policyInput.optional(),
  rule: consentRule.optional(),
  digest: digest.optional(),
  guestReplies: z.boolean().optional().describe('Whether people with the link may reply. Default for a new link: true.'),
}
export const sharedAgain = postId
  .optional()
  .describe('Starts from the content and choices of this share, without its audience. The new post has its own replies.')
export const MAX_NAME_ANSWERS = 200
export const nameAnswer = z.strictObject({ name: z.string().trim().min(1).max(200), isOwn: z.boolean() })
export type NameAnswer = z.output<typeof nameAnswer>
const redactedWords = z.strictObject({
  words: z.array(z.string().trim().min(1).max(200)).max(200),
  hidePersonal: z.boolean().optional().describe('True if new shares of library content hide all personal details by default.'),
  names: z
    .array(nameAnswer)
    .max(MAX_NAME_ANSWERS)
    .optional()
    .describe('Answers to a preview’s `ownName`, which are added to the earlier ones. An own name is marked in every share.'),
})

export const shares = defineMethods({
  'shares.preview': {
    http: 'POST /api/v1/shares/preview',
    summary: 'Returns exactly the content that recipients would get, and the redactions. Stores nothing.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({
      ...shareSource.shape,
      share: postId.optional().describe('Previews an edit of this share.'),
      from: sharedAgain,
    }),
    output: sharePreview,
    errors: ['not-found', 'conflict', 'too-large'],
  },
  'shares.describe-parts': {
    http: 'POST /api/v1/shares/describe-parts',
    shows: ['library'],
    summary: 'Describes conversations, messages and units, and suggests a heading for each. Leaves out those that are gone.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ items: z.array(targetId).max(MAX_PARTS).describe('The first item of each part.') }),
    output: z.object({ items: z.array(partDescription), next: z.null() }),
    errors: [],
  },
  'shares.prepare': {
    http: 'POST /api/v1/shares/prepare',
    summary: 'Makes a preview of this conversation quicker for the next 30 seconds. Stores and sends nothing.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({ conversation: conversationId }),
    output: nothing,
    errors: ['not-found'],
  },
  'shares.file': {
    http: 'POST /api/v1/shares/file',
    summary: 'Returns the previewed content as one self-contained HTML file. Stores and sends nothing.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({
      ...shareSource.shape,
      share: postId.optional().describe('Starts from what this share holds, as an edit does.'),
      digest: digest.optional(),
      passphrase: z.string().trim().min(MIN_FILE_PASSPHRASE).max(1000).optional().describe('Encrypts the file.'),
      withName: z.boolean().optional().describe('Adds your name and signs the file. Needs a profile.'),
      withInvite: z.boolean().optional().describe('Adds your invite link too, which holds your network addresses.'),
      language: z.enum(fileLanguages).optional().describe('Of the page’s own text. Default: English.'),
    }),
    output: z.object({ name: z.string().describe('A suggested file name.'), html: z.string() }),
    errors: ['not-found', 'conflict', 'too-large', 'profile-needed', 'names-unread'],
  },
  'shares.add-picture': {
    http: 'POST /api/v1/shares/pictures',
    summary:
      'Stores a PNG, JPEG, WebP or GIF image of up to 7 MiB, without its metadata. It is deleted after a day unless shared.',
    kind: 'upload',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({ blob: blobId }),
    errors: ['too-large', 'unsupported-media-type'],
  },
  'shares.create': {
    http: 'POST /api/v1/shares',
    summary: 'Shares content, or saves an unsent draft.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({ ...shareInput, from: sharedAgain, draft: z.boolean().optional(), key: retryKey }),
    output: share,
    errors: ['not-found', 'one-audience', 'already-there', 'conflict', 'too-large', 'names-unread'],
  },
  'shares.list': {
    http: 'GET /api/v1/shares',
    shows: ['shares', 'named post', 'delivery', 'circle', 'person', 'account'],
    summary: 'Lists your shares and drafts, newest first.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({
      drafts: z.boolean().optional().describe('True lists only drafts.'),
      cursor: cursor.optional(),
      limit: limitOf(50),
    }),
    output: pageOf(share),
    errors: [],
  },
  'shares.of-conversations': {
    http: 'POST /api/v1/shares/of-conversations',
    shows: ['shares', 'named post', 'delivery', 'circle', 'person', 'account', 'library'],
    summary: 'Lists the shares of these conversations that are live or may become so. Deleting a conversation leaves them.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ conversations: z.array(conversationId).max(10_000) }),
    output: pageOf(share),
    errors: [],
  },
  'shares.of-circle': {
    http: 'GET /api/v1/circles/{circle}/own-shares',
    summary: 'Counts your live shares with a circle, which a person whom you invite gets only with `earlierPosts` or `history`.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    shows: ['post', 'named circle'],
    input: z.strictObject({ circle: circleId }),
    output: z.object({ count }),
    errors: ['not-found'],
  },
  'shares.web-address': {
    http: 'GET /api/v1/web-address',
    shows: ['account'],
    summary: 'Tells whether other people can open this account’s links and public pages.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    input: z.strictObject({ use: z.enum(['links', 'profile']).default('links').describe('`profile`: for public pages.') }),
    output: z.object({
      state: z
        .enum(['none', 'down', 'ready'])
        .describe('`none`: no address, or only a loopback one. `down`: the tunnel is not working.'),
      url: z.string().nullable(),
    }),
    errors: [],
  },
  'shares.get-words': {
    http: 'GET /api/v1/redacted-words',
    summary: 'Returns the words that are redacted from every new share.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({}),
    output: redactedWords,
    errors: [],
  },
  'shares.set-words': {
    http: 'PATCH /api/v1/redacted-words',
    protective: true,
    summary: 'Changes what is redacted from every new share. Omitted fields stay as they are.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: redactedWords.partial(),
    output: redactedWords,
    errors: [],
  },
  'shares.get': {
    http: 'GET /api/v1/shares/{share}',
    shows: ['shares', 'named post', 'delivery', 'circle', 'person', 'account'],
    summary: 'Returns a share with its content and signed consent history.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ share: postId }),
    output: share.extend({
      source: shareSource,
      digest,
      content: postContent.nullable().describe('Null once revoked.'),
      highlight: highlight.optional(),
      history: z.array(z.object({ person, answer: consentAnswer, time, statement: z.base64url() })),
    }),
    errors: ['not-found'],
  },
  'shares.edit': {
    http: 'PATCH /api/v1/shares/{share}',
    summary:
      'Changes a share’s content or policy. Its audience can only narrow. New content or more permissions need consent again.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({ share: postId, ...shareInput }),
    output: share,
    errors: ['not-found', 'one-audience', 'conflict', 'too-large', 'names-unread'],
  },
  'shares.confirm': {
    http: 'POST /api/v1/shares/{share}/confirm',
    summary: 'Sends a draft.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({ share: postId, policy: policyInput.optional(), digest: digest.optional() }),
    output: share,
    errors: ['not-found', 'one-audience', 'conflict'],
  },
  'shares.revoke': {
    http: 'DELETE /api/v1/shares/{share}',
    protective: true,
    summary: 'Stops all access to a share and asks recipients’ nodes to delete it. Discards a draft.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({ share: postId }),
    output: nothing,
    errors: ['not-found'],
  },
  'shares.view-as': {
    http: 'POST /api/v1/shares/{share}/view-as',
    summary: 'Shows what a person, a link holder or an anonymous visitor may do, with the reason for each denial.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({ share: postId, who: who.optional(), link: z.boolean().optional() }),
    output: z.object({ decisions: z.record(z.enum(actions), decision), content: postContent.nullable() }),
    errors: ['not-found'],
  },
})
