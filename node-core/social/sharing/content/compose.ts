/** Builds a share's content. The preview and the package both come from here, so they cannot differ. */

import { createHash } from 'node:crypto'
import type { SharePreview } from '../../../contract/api/social/share-preview.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { BlobId, ConversationId } from '../../../contract/ids.ts'
import { withoutCitationMarkers } from '../../../contract/library/inline-markers.ts'
import { headingMarkdown, isPartHeading } from '../../../contract/social/parts.ts'
import { type PostAttachment, type PostContent, type PostUnit, postContent, postLimits } from '../../../contract/social/post.ts'
import { bareSecrets, type Field, isJson, prepareFile, stripEmbeddedImages } from '../../../library/redaction/index.ts'
import { compiled } from '../../../util/compiled.ts'
import { headingPlacer, hiddenQuoteCheck, withPlainHeadings } from '../rules/headings.ts'
import { withoutHiddenEnd } from '../rules/title-end.ts'
import { type Checks, checkFields, type Finds } from './check.ts'
import { conversationOf, type Unit } from './select.ts'

export interface Composed extends Pick<SharePreview, 'content' | 'digest' | 'files' | 'marked' | 'unitIds'>, Finds {
  /** One for each of `content.attachments`. */
  bodies: Uint8Array[]
}
interface Material extends Checks {
  units: readonly Unit[]
  /** They come first. */
  summary?: readonly PostUnit[]
  title: string | undefined
  quote: PostContent['quote']
  stepsNotShared?: number | undefined
  /** Adds the facts that travel beside the content. */
  hasFacts?: boolean
  /** Conversations whose text is checked as the user's, whatever its role (unsplit.ts). */
  unsplit?: ReadonlySet<ConversationId>
  readBlob(id: BlobId): Promise<Buffer | undefined>
}

/** Names are cut after redaction, because half a secret would not be detected. */
const SHORT_TEXT = 2000
const labels = ['name', 'title', 'language', 'model'] as const
const sourceFile =
  /\.(?:[cm]?[jt]sx?|py|rb|go|rs|java|kt|swift|[ch](?:pp)?|cs|php|sh|ps1|sql|s?css|jsonl?|ya?ml|toml|ipynb|diff|patch|log)(?:\.txt)?$/i

/** A property as a field, with its `place` in the content and a function that writes its redacted text back. None if it is empty. */
function fieldOf<Key extends string>(
  path: string,
  holder: { [K in Key]?: string | undefined },
  key: Key,
  options: Omit<Field, 'text'> = {},
): { field: Field; place: string; write(text: string): void }[] {
  if (!holder[key]) return []
  const limit = ['text', 'code', 'comment'].includes(key) ? Infinity : SHORT_TEXT
  function write(text: string): void {
    holder[key] = text.slice(0, limit).toWellFormed()
  }
  return [{ field: { text: holder[key], ...options }, place: path + key, write }]
}

export function postUnitOf({ role, kind, text, code, language, name, title, data, call, error, step }: Unit): PostUnit {
  // The tool input of a saved or imported share is JSON text already.
  const encoded = kind === 'tool-call' && typeof data === 'string' && isJson(data) && data
  const shown = text || encoded || (data === undefined ? '' : JSON.stringify(data, null, 2))
  return {
    role,
    kind,
    text: stripEmbeddedImages(withoutCitationMarkers(shown)),
    code: code && stripEmbeddedImages(code),
    language,
    name,
    title,
    // The provider's own id would link the share to a session.
    call: call && createHash('sha256').update(call).digest('base64url').slice(0, 8),
    error,
    step,
  }
}

export const voiceOf = ({ role, kind }: Pick<PostUnit, 'role' | 'kind'>): Field['voice'] =>
  kind.startsWith('tool-') || role === 'tool' ? 'tool' : role === 'assistant' ? 'assistant' : 'user'

export const speaker = ({ message, role }: Unit): string => `${message} ${role}`

async function collect({ units: chosen, summary = [], hasFacts, readBlob }: Material, source: ShareSource) {
  const units = [...summary]
  const unitIds: NonNullable<SharePreview['unitIds']> = summary.map(() => null)
  const files: SharePreview['files'] = []
  const attached: { attachment: PostAttachment; report: { text?: string | undefined }; bytes: Uint8Array | undefined }[] = []
  let message: string | undefined
  let total = 0

  async function attach(
    unit: Unit,
    { blob, mime, kind, origin = 'uploaded' }: NonNullable<Unit['file']>,
  ): Promise<PostUnit | undefined> {
    if (source.attachments === false) return undefined
    const original = blob && (await readBlob(blob))
    const file = prepareFile(original, mime, unit.text)
    const report: SharePreview['files'][number] = { unit: unit.id, name: unit.name ?? '', origin, status: file.status }
    files.push(report)
    if (!('mime' in file)) return undefined
    if ('metadata' in file) report.metadata = file.metadata
    if (file.status === 'unchecked' && source.unchecked?.includes(unit.id) === false) return undefined
    total += original?.length ?? 0
    if (total > postLimits.packageBytes || attached.length === postLimits.attachments)
      throw new VivimError('too-large', `A share can hold ${postLimits.attachments} files and 32 MiB.`)
    report.attachment = attached.length
    if ('text' in file) report.text = stripEmbeddedImages(file.text)
    const attachment: PostAttachment = {
      kind: ({ stripped: 'image', scanned: 'file', unchecked: kind } as const)[file.status],
      name: original || report.name.endsWith('.txt') ? report.name : `${report.name || 'attachment'}.txt`,
      mime: file.mime,
      size: 0,
      alt: source.alt?.find((alt) => alt.unit === unit.id)?.text,
      // A file in a prompt is known to be an upload.
      origin: hasFacts && origin === 'uploaded' && unit.role !== 'user' ? origin : undefined,
    }
    attached.push({ attachment, report, bytes: 'bytes' in file ? file.bytes : undefined })
    return { role: unit.role, kind: 'attachment', text: '', attachment: report.attachment }
  }

  const headingBefore = headingPlacer(source)
  for (const unit of chosen) {
    const shared = unit.file ? await attach(unit, unit.file) : postUnitOf(unit)
    if (!shared) continue
    const heading = unit.step ? undefined : headingBefore(unit.id)
    if (heading) {
      units.push(heading)
      unitIds.push(null)
      message = undefined
    }
    if (hasFacts && unit.doubt) shared.doubt = unit.doubt
    units.push(speaker(unit) === message ? shared : { ...shared, first: true, model: unit.model })
    unitIds.push(unit.id)
    message = speaker(unit)
  }
  for (const [index, { blob, alt }] of (source.pictures ?? []).entries()) {
    const file = prepareFile(await readBlob(blob), 'image/*', '')
    if (file.status !== 'stripped') throw new VivimError('not-found', 'A picture is gone. Remove it and add it again.')
    const name = `picture-${index + 1}.${file.mime.split('/')[1]}`
    attached.push({ attachment: { kind: 'image', name, mime: file.mime, size: 0, alt }, report: {}, bytes: file.bytes })
  }
  return { units, unitIds, files, attached }
}

export const digestOf = (json: string, bodies: readonly Uint8Array[]): string =>
  bodies.reduce((hash, body) => hash.update(body), createHash('sha256').update(json)).digest('base64url')

/** Error: `too-large`. */
export async function compose(material: Material, source: ShareSource): Promise<Composed> {
  return await assemble(await collect(material, source), material, source)
}

/** Like `compose`, from a share's own package. What was redacted there stays so. */
export async function recompose(
  { content, files }: { content: PostContent; files: readonly Uint8Array[] },
  material: Checks & Pick<Material, 'quote'>,
  source: ShareSource,
): Promise<Composed> {
  const { title, units, attachments, stepsNotShared } = structuredClone(content)
  const attached = attachments.map((attachment, index) => {
    const bytes = Buffer.from(files[index] ?? [])
    const file = prepareFile(bytes, attachment.mime, '')
    return 'text' in file ? { attachment, report: { text: file.text }, bytes: undefined } : { attachment, report: {}, bytes }
  })
  return await assemble(
    { units: withPlainHeadings(units), unitIds: [], files: [], attached },
    { ...material, title, stepsNotShared },
    source,
  )
}

async function assemble(
  { units, unitIds, files, attached }: Awaited<ReturnType<typeof collect>>,
  material: Checks & Pick<Material, 'title' | 'quote' | 'stepsNotShared' | 'unsplit'>,
  source: ShareSource,
): Promise<Composed> {
  const draft: PostContent = {
    title: (source.title ?? material.title)?.trim() || undefined,
    comment: source.comment?.trim() || undefined,
    warning: source.warning?.trim() || undefined,
    units,
    stepsNotShared: material.stepsNotShared,
    attachments: attached.map(({ attachment }) => attachment),
    quote: material.quote && { ...material.quote },
  }
  const isUnsplit = (order: number) => material.unsplit?.has(conversationOf(unitIds[order] ?? ''))
  const fields = [
    ...fieldOf('', draft, 'title', { isTitle: true }),
    ...fieldOf('', draft, 'comment', { hasMentions: true }),
    ...fieldOf('', draft, 'warning'),
    ...(draft.quote ? fieldOf('quote.', draft.quote, 'text') : []),
    ...units.flatMap((unit, order) =>
      fieldOf(`units.${order}.`, unit, 'text', {
        continues: !unit.first,
        language: unit.language,
        voice: isUnsplit(order) ? 'user' : voiceOf(unit),
        order,
      }),
    ),
    ...units.flatMap((unit, order) =>
      fieldOf(`units.${order}.`, unit, 'code', { isCopy: true, language: unit.language, voice: 'tool', order }),
    ),
    ...units.flatMap((unit, order) =>
      labels
        .filter((key) => unit[key] && !isPartHeading(unit))
        .flatMap((key) => fieldOf(`units.${order}.`, unit, key, { voice: 'tool', order })),
    ),
    ...attached.flatMap(({ attachment, report }, index) => {
      const order = units.findIndex((unit) => unit.attachment === index)
      return [
        ...fieldOf(`attachments.${index}.`, attachment, 'name', { order }),
        ...fieldOf(`attachments.${index}.`, attachment, 'alt', { order }),
        ...fieldOf(`attachments.${index}.`, report, 'text', {
          order,
          isCode: sourceFile.test(attachment.name ?? ''),
          language: /\.(html?|svg|json|[jt]sx?)$/i.exec(attachment.name ?? '')?.[1],
        }),
      ]
    }),
  ]
  const { texts, marks, ...finds } = await checkFields(
    fields.map(({ field }) => field),
    material,
    source,
    bareSecrets(units),
  )
  const checked = fields.map(({ field }, index) => ({ text: field.text, redacted: texts[index] ?? '' }))
  const headingPlaces = new Set(units.flatMap((unit, order) => (isPartHeading(unit) ? `units.${order}.text` : [])))
  const isHeading = (index: number): boolean => headingPlaces.has(fields[index]?.place ?? '')
  // The title and a heading can quote the same hidden words, so neither counts as showing them.
  const quotable = checked.filter((_, index) => fields[index]?.place !== 'title' && !isHeading(index))
  const shortened = draft.title && checked[0] && withoutHiddenEnd(checked[0], quotable)
  if (shortened) {
    checked[0] = shortened
    marks[0] = marks[0]?.filter(({ end }) => end < shortened.text.length) ?? []
  }
  const quotesHidden = hiddenQuoteCheck(quotable)
  for (const [index, { write }] of fields.entries()) {
    const result = checked[index] ?? { text: '', redacted: '' }
    const isDropped = isHeading(index) && quotesHidden(result)
    if (isDropped) marks[index] = []
    write(isDropped ? '' : result.redacted)
  }
  // Escaping comes last, because the rules would not find an address such as `a\_b@example.org`.
  for (const [index, unit] of units.filter(isPartHeading).entries()) unit.text = headingMarkdown(index + 1, unit.text)
  draft.title ||= undefined
  draft.model = units.findLast(({ model }) => model)?.model
  const bodies = attached.map(({ attachment, report, bytes = Buffer.from(report.text ?? '') }) => {
    attachment.size = bytes.length
    return bytes
  })
  const json = JSON.stringify(draft)
  const parsed = compiled(postContent).safeParse(JSON.parse(json))
  if (!parsed.success) throw new VivimError('too-large', 'The redacted text is too long.')
  const digest = digestOf(json, bodies)
  const marked = fields.flatMap(({ field: { isCopy }, place }, index) =>
    marks[index]?.length && !isCopy ? { place, text: checked[index]?.text ?? '', marks: marks[index] } : [],
  )
  return { content: parsed.data, digest, ...finds, marked, unitIds, files, bodies }
}
