/** A share's preview: its content, finds and redactions. */

import { z } from 'zod'
import { notUnderstood } from '../../library/not-understood.ts'
import { person } from '../../social/person.ts'
import { circleId } from '../../social/policy.ts'
import { highlight, type PostUnit, postContent, postUnit } from '../../social/post.ts'
import { savedText } from '../../social/saved-copy.ts'
import { count, messageId, unitId } from '../fields.ts'
import { modelProgress } from '../models.ts'

export const redaction = z.object({
  id: z.string(),
  kind: z.enum(['secret', 'email', 'phone', 'custom']),
  detail: z
    .enum(['home', 'user', 'name', 'iban', 'card', 'id', 'ip', 'model'])
    .optional()
    .describe('The type of personal detail, for a `secret` that is no credential.'),
  personal: z
    .enum(['name', 'organization', 'health', 'money', 'address', 'birth', 'mac'])
    .optional()
    .describe('The kind of a person or thing, whose spellings share this entry. `organization`: an employer or a school.'),
  forms: z.array(z.string()).optional().describe('Up to 10 other spellings, such as a first name alone.'),
  text: z.string().describe('The original text. Recipients do not get it while `applied` is true.'),
  replacement: z.string().describe('The text that stands in its place, such as “[redacted email]”.'),
  count,
  applied: z.boolean(),
  guess: z
    .boolean()
    .optional()
    .describe('True if only its shape or doubtful wording speaks for the find. Absent if it is certain.'),
})
export type Redaction = z.output<typeof redaction>
const personalDocument = redaction.pick({ id: true, applied: true }).extend({
  kind: z.enum(['cv', 'lease', 'letter', 'form']),
  text: z.string().describe('Its first line.'),
})
export type PersonalDocument = z.output<typeof personalDocument>
const mark = z.object({
  id: z.string().describe('The find’s id, for `keep` and `accept`.'),
  kind: z
    .enum(['name', 'organization', 'health', 'money', 'contact', 'secret', 'uncertain', 'custom', 'word'])
    .describe('`contact`: an address, number or other identifier. `uncertain`: a possible secret. `word`: one of `otherWords`.'),
  start: count,
  end: count,
  hidden: z.boolean(),
  replacement: z.string().optional().describe('Absent for a word that is not hidden.'),
})
export type Mark = z.output<typeof mark>
const markedText = z.object({
  place: z.string().describe('A path in `content`, such as `title` or `units.3.text`. `attachments.0.text` is a text file.'),
  text: z.string().describe('The text before redaction.'),
  marks: z.array(mark).describe('Disjoint and in order. Positions count UTF-16 code units.'),
})
export type MarkedText = z.output<typeof markedText>
const metadata = z.enum(['removed', 'kept']).optional().describe('Whether hidden details, such as a location, were removed.')
export const fileCheck = z.object({
  status: z.enum(['stripped', 'scanned', 'unchecked']).describe('A picture, a text file, or a file whose content was not read.'),
  metadata,
  secrets: z.array(z.string()).describe('The first characters of up to 20 possible secrets in a text file.'),
})
export type FileCheck = z.output<typeof fileCheck>
export const stakeholderReason = z.enum(['co-owner', 'mentioned', 'quoted'])
export const digest = z
  .string()
  .max(64)
  .describe('Identifies the previewed content. If given, different content is a `conflict`.')

const privateQuote = z
  .object({ circles: z.array(circleId), people: z.array(z.string()) })
  .describe('Present if the quoted post is not public: those who are known to have it.')

const sharedVersion = z.object({
  unit: unitId,
  document: count.describe('The same for all versions of one document.'),
  title: z.string().optional(),
  number: count.describe('From 1, along the conversation’s branch.'),
  shared: z.boolean(),
  unsharedEdits: z.boolean().optional().describe('True if it builds on versions from turns that are not shared.'),
  doubt: postUnit.shape.doubt,
})
export type SharedVersion = z.output<typeof sharedVersion>

export const sharePreview = z
  .object({
    content: postContent,
    highlight: highlight.optional(),
    unitIds: z
      .array(unitId.nullable())
      .optional()
      .describe('For each of `content.units`, its id in the library. Null in a summary and for a part’s heading.'),
    messageIds: z.array(messageId).optional().describe('The messages of `items` in order, shared or not. For `omit`.'),
    digest,
    redactions: z.array(redaction),
    uncertain: z
      .array(redaction)
      .describe('Up to 100 possible secrets, then up to 400 `personal` details. They are sent unless `accept` lists them.'),
    otherWords: z
      .array(redaction.pick({ id: true, text: true, applied: true }))
      .describe(
        'Up to 300 other words that may be personal: conditions, medicines and sums, then possible names, likeliest first. Only `accept` hides them.',
      ),
    documents: z
      .array(personalDocument)
      .optional()
      .describe('Up to 100 pasted or attached documents that are personal as a whole. Only `accept` leaves one out.'),
    ownName: redaction
      .pick({ id: true, text: true })
      .optional()
      .describe(
        'A name beside an email address, which may be the user’s. `shares.set-words` takes the answer, and it is not asked again.',
      ),
    brokenCode: count
      .optional()
      .describe('How many pages, diagrams and JSON texts may no longer work because of what is hidden.'),
    marked: z.array(markedText).optional().describe('The texts that have finds, and where each find stands.'),
    moreWords: count.optional().describe('How many less likely words are not listed.'),
    otherLanguage: z.boolean().optional().describe('True if some prose is not English, so that fewer names are found.'),
    nameModel: modelProgress.optional().describe('Present for library content.'),
    parts: z
      .object({ shared: count, total: count })
      .describe('The units in the share, and those on the same branches of its conversations.'),
    steps: count.optional().describe('For an agent’s session: the number of tool calls in the selection, shared or not.'),
    sources: z
      .object({ shared: count, leftOut: count })
      .optional()
      .describe('The cited sources. Only public web pages are shared, and no uploads, connected drives, mail or memories.'),
    versions: z.array(sharedVersion).optional().describe('The versions of each document in the selected turns.'),
    gainsResults: z
      .boolean()
      .optional()
      .describe('True if an edit with this `digest` gives a share from before 0.8.0 its sources and formatted documents.'),
    privateQuote: privateQuote.optional(),
    saved: z
      .array(savedText)
      .optional()
      .describe('Text from other people’s private posts. Any audience but its author and its circle fails with `saved-copy`.'),
    notUnderstood: z
      .array(notUnderstood.extend({ program: z.string() }))
      .optional()
      .describe('What the importer did not understand in the shared sessions, by agent program.'),
    files: z.array(
      z.object({
        unit: unitId,
        name: z.string(),
        origin: z.enum(['uploaded', 'made']).optional().describe('`made`: by the assistant.'),
        attachment: count.optional().describe('The index in `content.attachments`; absent if the file is left out.'),
        status: z
          .enum(['stripped', 'scanned', 'unchecked', 'unsupported', 'missing'])
          .describe('Metadata stripped, text scanned, or sent unchecked. Unsupported images and missing files are left out.'),
        metadata,
        text: z.string().optional().describe('A text file after redaction.'),
      }),
    ),
    omitted: count.describe('Hidden, system, reasoning, tool, injected and rolled-back units that were left out.'),
    stakeholders: z
      .array(z.object({ who: z.string(), reason: stakeholderReason, person: person.optional(), reachable: z.boolean() }))
      .describe('Each reachable stakeholder gets the content to review. Others have no VIVIM node and can be redacted.'),
  })
  .meta({ id: 'SharePreview' })
export type SharePreview = z.output<typeof sharePreview>

/** The units as the author reviews them. */
export function unitsBeforeRedaction({ content, marked = [] }: Pick<SharePreview, 'content' | 'marked'>): PostUnit[] {
  const texts = new Map(marked.map(({ place, text }) => [place, text]))
  return content.units.map((unit, index) => {
    const text = texts.get(`units.${index}.text`) ?? unit.text
    return text === unit.text ? unit : { ...unit, text, code: undefined }
  })
}
