/** A post: shared content as its recipients get it. */
import { z } from 'zod'
import { blobId, count, role, time } from '../api/fields.ts'
import { madeKind, unitKinds } from '../api/library/conversations.ts'
import { documentDoubts } from '../content.ts'
import { entityPattern } from '../ids.ts'
import { postId } from './ids.ts'
import { actorId } from './person.ts'
import { circleId, permissions } from './policy.ts'

export { postId }

export const postLimits = { units: 5000, attachments: 50, text: 2_000_000, packageBytes: 32 * 1024 * 1024 } as const

/** The author's own name for a post: random for VIVIM accounts, the object's URL for other Fediverse accounts. */
export const postKey = z.string().min(1).max(2048)
const webUrl = z.url({ protocol: /^https?$/ }).max(2048)
const shortText = z.string().max(2000)

/** A new field here or in `postAttachment` must travel outside the content, as `doubt` does. See `post-facts.ts`. */
export const postUnit = z
  .object({
    role: role.catch('assistant'),
    kind: z.enum(unitKinds).catch('prose'),
    text: z.string().max(postLimits.text).describe('Markdown, as in the library.'),
    code: z.string().max(postLimits.text).optional().describe('For code blocks: the text between the fences.'),
    language: shortText
      .optional()
      .describe('For an artifact: `markdown`, `html`, `svg`, `mermaid`, `jsx`, `tsx` or a code language.'),
    name: shortText.optional().describe('The name of the tool or artifact. The versions of one artifact have the same name.'),
    title: shortText.optional(),
    call: z.string().max(64).optional().describe('Pairs a tool call with its result.'),
    error: z.boolean().optional().describe('True if the tool reported an error. On a call, if its result is not shared.'),
    step: z.boolean().optional().describe('True for a step of the sub-agent that the last tool call without `step` started.'),
    first: z.boolean().optional().describe('True at the first shared unit of a message.'),
    model: shortText.optional(),
    attachment: count.optional().describe('For attachment units: an index into `attachments`.'),
    doubt: z
      .enum(documentDoubts)
      .optional()
      .describe('Why an artifact may differ from what the assistant showed. Not in an excerpt.'),
  })
  .meta({ id: 'PostUnit' })
export type PostUnit = z.output<typeof postUnit>

export const postAttachment = z
  .object({
    kind: z.enum(['image', 'audio', 'video', 'file']).catch('file'),
    name: shortText,
    mime: z.string().max(200),
    size: count.describe('Bytes; 0 if unknown.'),
    alt: z.string().max(5000).optional(),
    origin: z
      .literal('uploaded')
      .optional()
      .describe('Marks a file in an answer that the assistant is not known to have made. Not in an excerpt.'),
    url: webUrl.optional().describe('Fediverse posts only. The node fetches it; clients use `posts.file`.'),
  })
  .meta({ id: 'PostAttachment' })
export type PostAttachment = z.output<typeof postAttachment>

export const postContent = z
  .object({
    title: shortText.optional(),
    comment: z.string().max(100_000).optional().describe('The author’s own text.'),
    warning: shortText.optional().describe('A content warning. The rest starts collapsed.'),
    model: shortText.optional(),
    units: z.array(postUnit).max(postLimits.units),
    stepsNotShared: count.optional().describe('The number of an agent’s tool calls that the author left out.'),
    attachments: z.array(postAttachment).max(postLimits.attachments),
    quote: z.object({ id: postId, author: actorId, text: shortText, url: webUrl.optional() }).optional(),
  })
  .meta({ id: 'PostContent' })
export type PostContent = z.output<typeof postContent>

/** The length of a post's whole conversation. */
export const postExtent = z.object({
  units: count,
  turns: count,
  messages: count.optional(),
  made: z.array(madeKind).max(20).optional().catch(undefined).describe('What the shared turns made. Absent if nothing.'),
})
export type PostExtent = z.output<typeof postExtent>

/** From `start` in the unit `unit` to `end` in `lastUnit`. Positions count UTF-16 code units of a unit's `quotableText`. */
export const highlightRange = z.object({ unit: count, start: count, lastUnit: count, end: count })
export type HighlightRange = z.output<typeof highlightRange>
export const highlightLimits = { text: 1000, question: 160, heading: 200, parts: 8 } as const
const partLabels = z.array(z.string().max(highlightLimits.heading)).max(highlightLimits.parts)
const partsSummary = z.object({ count, headings: partLabels.describe('The first ones, as plain text.'), assistants: partLabels })
export type PartsSummary = z.output<typeof partsSummary>
export const postResult = z.object({
  kind: z.enum(['document', 'picture', 'diagram', 'page', 'code', 'file']).catch('file'),
  title: z.string().max(200).optional(),
})
export type PostResult = z.output<typeof postResult>
export const highlight = highlightRange
  .extend({
    text: z.string().max(highlightLimits.text).describe('The passage as Markdown.'),
    question: z.string().max(highlightLimits.question).optional().describe('The prompt that it answers, in one line.'),
    prompt: z.boolean().optional().describe('True if the passage is from a prompt.'),
    result: postResult.optional().describe('Present if the card shows `unit` as a whole. `text` then begins with its title.'),
    picture: count.optional().describe('The card’s picture: an index into `attachments`.'),
    more: count.optional().describe('How many items of the passage’s list, or rows of its table, follow it.'),
    chosen: z.boolean().optional().describe('True if the author chose it.'),
    parts: partsSummary
      .optional()
      .describe('For a post with parts. Its card lists them, and has the passage only if it is `chosen`.'),
  })
  .meta({
    id: 'Highlight',
    description: 'The passage for which a post was shared: from `start` in `unit` to `end` in `lastUnit`.',
  })
export type Highlight = z.output<typeof highlight>

export const post = z.object({
  id: postId,
  key: postKey,
  author: actorId,
  audience: z.enum(['public', 'circle', 'direct', 'link']),
  circle: z.object({ id: circleId, name: z.string().max(200) }).optional(),
  published: time,
  updated: time.optional().describe('When the content was last edited.'),
  expires: time.optional(),
  permissions,
  content: postContent,
  truncated: z.boolean().optional().describe('True if `content` is an excerpt. `posts.open` returns all of it.'),
  extent: postExtent.optional().describe('The length of the whole conversation, if the author’s node gave it.'),
  limited: z.boolean().optional().describe('True if views are limited: `content` is empty and `posts.open` uses up a view.'),
  unlisted: z.boolean().optional().describe('True for a public Fediverse post that its author keeps off public timelines.'),
  followersOnly: z
    .boolean()
    .optional()
    .describe('True for a Fediverse post to its author’s followers. Its `audience` is `direct`.'),
  mentions: z.array(actorId).max(50).optional(),
  url: webUrl.optional().describe('The post’s web page, for Fediverse posts.'),
})

/** A 256-bit key in base64url. */
export const symmetricKey = z.string().regex(/^[\w-]{43}$/)
/** The encrypted package that holds a post's whole content and its files. */
export const packageRef = z.object({ blob: blobId, size: count.max(postLimits.packageBytes), key: symmetricKey })
export type PackageRef = z.output<typeof packageRef>

export const MAX_SPLICES = 200
/** How edits after the time `since` moved a post's units, in order. A splice is: time, index, units removed, units added. */
export const unitEdits = z.object({ since: time, splices: z.array(z.tuple([time, count, count, count])).max(MAX_SPLICES) })
export type UnitEdits = z.output<typeof unitEdits>

export const MAX_POST_PROJECTS = 8
/** A project's circle, and a hash of that circle's id with each of the project's remotes. */
export const projectLink = z.object({ circle: circleId, hashes: z.array(z.string().regex(entityPattern)) })
export type ProjectLink = z.output<typeof projectLink>

/** A post as nodes store it. The highest `revision` wins; it is a time in milliseconds. */
export const storedPost = post.extend({
  revision: count,
  package: packageRef.optional(),
  edits: unitEdits.optional(),
  /** A copy, because the passage may lie beyond the excerpt. No signature covers it, so it is taken only from the author. */
  highlight: highlight.optional().catch(undefined),
  /**
   * When the quoted post expires. Readers hide the quote from then on, even if both authors are offline. No signature covers it,
   * so a member who passes the post on can change when a quote that they already hold is hidden.
   */
  quoteExpires: time.optional(),
  /** The hashes of the author's `ProjectLink`. Only the members of its circle get them. */
  projects: projectLink.shape.hashes.max(MAX_POST_PROJECTS).optional(),
  /** For a Fediverse post: the interactions that count only once its author's server has approved them. */
  needsApproval: z
    .array(z.enum(['comment', 'quote']))
    .max(2)
    .optional(),
  /** For a Fediverse post: the group that passes its thread on to the members. */
  group: actorId.optional(),
})
export type StoredPost = z.output<typeof storedPost>

/** Leaves out the quote if its post has expired. */
export const withoutEndedQuote = (content: PostContent, quoteExpires: number | undefined, now: number): PostContent =>
  (quoteExpires ?? Infinity) <= now ? { ...content, quote: undefined } : content

/** A post's title, comment and units as one text. */
export const textOf = ({ title, comment, units }: PostContent): string =>
  [title, comment, ...units.map(({ text }) => text.trim())].filter(Boolean).join('\n\n')
