/** Updates a share from its conversations, with new messages, corrections and further parts. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { postId, postUnit } from '../../social/post.ts'
import { count, nothing, pageOf, time, unitId } from '../fields.ts'
import { sharePreview } from './share-preview.ts'
import { MAX_PARTS, partHeading, share, shareSource } from './shares.ts'

export const PART_KNOWN = 'The post already has this part, or you left it out of the post.'

const pauseReason = z
  .enum(['redaction', 'uncertain', 'file', 'changed', 'consent', 'audience', 'not-understood'])
  .describe(
    'A new redaction, uncertain find or file; a change to what was shared, such as a document’s new version; people to ask; a public or link audience; or more records that the importer did not understand.',
  )
export type PauseReason = z.output<typeof pauseReason>

export const followingState = z.object({
  automatic: z.boolean(),
  changed: time.describe('When the conversation last changed. Following ends a day later.'),
  waiting: z
    .object({
      turns: count,
      messages: count.optional(),
      removedTurns: count,
      reasons: z.array(pauseReason),
      namesUnread: z.string().optional().describe('Why the name model could not read it, in English.'),
      digest: z.string().optional().describe('For `shares.update`, to send exactly this.'),
    })
    .nullable()
    .describe('An update that waits for the user.'),
  ended: z
    .enum(['quiet', 'gone', 'shrank', 'full'])
    .nullable()
    .describe('Why following ended: a quiet day, the source vanished or shrank, or the share is at its size limit.'),
})
const following = followingState
  .extend({ id: postId, title: z.string().nullable(), onDisk: z.boolean().describe('Whether an agent’s session is watched.') })
  .meta({ id: 'Following' })
export type Following = z.output<typeof following>

const updatePreview = sharePreview
  .extend({
    turns: count.describe('The turns that `content` begins or continues, apart from corrections.'),
    messages: count.describe('The messages that it begins or continues.'),
    removed: z.array(postUnit).describe('Shared units that the conversation no longer has, or has with other text.'),
    removedTurns: count,
    title: z
      .object({ before: z.string(), after: z.string() })
      .optional()
      .describe('Present if the title changes, because it repeated words that are no longer shared. Empty: no title.'),
    corrections: z
      .array(z.object({ unit: unitId.optional().describe('Absent for a heading.'), removed: count, added: count }))
      .describe('For each shared unit that the user’s edit changes: its index in `removed`, and its new one in `content.units`.'),
    reasons: z.array(pauseReason).describe('Why this update would not be sent automatically.'),
  })
  .meta({ id: 'ShareUpdatePreview' })
export type UpdatePreview = z.output<typeof updatePreview>

/** Whether the update would change nothing. */
export const isUpToDate = ({
  content,
  removed,
  title,
  reasons,
}: Pick<UpdatePreview, 'content' | 'removed' | 'title' | 'reasons'>): boolean =>
  content.units.length + removed.length === 0 && !title && !reasons.includes('not-understood')

const one = z.strictObject({ share: postId })
const choices = one.extend({
  ...shareSource.pick({
    keep: true,
    accept: true,
    redact: true,
    omit: true,
    versions: true,
    alt: true,
    hidePersonal: true,
    hideSecrets: true,
    nameModel: true,
  }).shape,
  newMessages: z.boolean().optional().describe('False sends only corrections, and leaves new messages for a later update.'),
  add: z.array(partHeading).min(1).max(MAX_PARTS).optional().describe('Parts to append. New messages are then left for later.'),
  refresh: z.boolean().optional().describe('First imports the agent’s session again, if it is on this computer.'),
})
export type UpdateChoices = Omit<z.output<typeof choices>, 'share' | 'refresh'>
const method = { kind: 'json', callers: 'session', capability: 'share' } as const

export const shareUpdates = defineMethods({
  'shares.preview-update': {
    ...method,
    http: 'POST /api/v1/shares/{share}/update/preview',
    summary: 'Returns what a share’s conversations have gained and lost since. Content, finds and files are only the new ones.',
    reads: 'library',
    input: choices,
    output: updatePreview,
    errors: ['not-found', 'conflict', 'too-large'],
  },
  'shares.source-version': {
    ...method,
    http: 'GET /api/v1/shares/{share}/source-version',
    shows: ['library', 'named post', 'account', 'person'],
    summary: 'Returns a value that changes with the share, its conversations and their edits. It is cheaper than a preview.',
    reads: 'library',
    input: one,
    output: z.object({ version: z.string() }),
    errors: ['not-found', 'conflict'],
  },
  'shares.update': {
    ...method,
    http: 'POST /api/v1/shares/{share}/update',
    summary: 'Sends corrections, new turns or further parts to the same post. The lists add to the share’s earlier ones.',
    reads: 'library',
    input: choices.extend({
      digest: sharePreview.shape.digest.optional(),
      replace: z.boolean().optional().describe('Also takes out the preview’s `removed`. Without it, those are a `conflict`.'),
    }),
    output: share,
    errors: ['not-found', 'conflict', 'too-large', 'names-unread'],
  },
  'shares.follow': {
    ...method,
    http: 'POST /api/v1/shares/{share}/following',
    summary: 'Makes this node watch a share’s conversation for new turns, until it has been quiet for a day.',
    reads: 'library',
    input: one.extend({
      automatic: z.boolean().default(false).describe('Sends additions that need no review. Only for circles and people.'),
    }),
    output: following,
    errors: ['not-found', 'conflict'],
  },
  'shares.unfollow': {
    ...method,
    http: 'DELETE /api/v1/shares/{share}/following',
    protective: true,
    summary: 'Stops following. The share stays as it is.',
    reads: 'library',
    input: one,
    output: nothing,
    errors: ['not-found'],
  },
  'shares.following': {
    ...method,
    capability: 'read',
    http: 'GET /api/v1/followed-shares',
    shows: ['shares'],
    summary: 'Lists the shares that follow their conversations, and those that recently stopped by themselves.',
    reads: 'library',
    input: z.strictObject({}),
    output: pageOf(following),
    errors: [],
  },
})
