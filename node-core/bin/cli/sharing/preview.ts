/** Prints everything that a share's recipients get, and then what was redacted or left out. */

import { whyUnread } from '../../../contract/api/models.ts'
import type { FileCheck, Redaction, SharedVersion, SharePreview } from '../../../contract/api/social/share-preview.ts'
import { describeDoubt } from '../../../contract/library/document-doubt.ts'
import { wordsOf } from '../../../contract/library/import-reasons.ts'
import { doubtsIn } from '../../../contract/library/not-understood.ts'
import { isPartHeading } from '../../../contract/social/parts.ts'
import type { PostUnit } from '../../../contract/social/post.ts'
import { escapeControls, oneLine, pluralize, truncate } from '../format.ts'

const labelled = (label: string, value: string | undefined): string[] => (value ? [`${label}: ${oneLine(value)}`] : [])

function unitLines(
  { role, kind, text, name, title, language, first, model, attachment }: PostUnit,
  preview: SharePreview,
): string[] {
  if (isPartHeading({ kind, name })) return ['', escapeControls(text.trimEnd().slice(1))]
  const speaker = first ? ['', `## ${role}${model ? ` (${oneLine(model)})` : ''}`] : []
  const file = preview.content.attachments[attachment ?? -1]
  const attached = preview.files.find((one) => file && one.attachment === attachment)?.text
  const facts = file ? [file.name, file.mime, file.alt] : [name, title, language]
  const isLabelled = file || name || title || kind === 'reasoning' || kind.startsWith('tool-')
  const label = isLabelled ? [`[${oneLine([kind, ...facts].filter(Boolean).join(' · '))}]`] : []
  return [...speaker, ...label, escapeControls((attached ?? text).trimEnd())]
}

const notUnderstoodLines = ({ notUnderstood = [] }: SharePreview): string[] =>
  notUnderstood.flatMap(({ program, records, missingHistory, newerTables, ...doubts }) => [
    ...doubtsIn(doubts).map((reason) => `This conversation has ${wordsOf(reason)}.`),
    ...(records > 0
      ? [`Written by a newer ${program}; ${pluralize(records, 'record was', 'records were')} not understood.`]
      : []),
    ...(newerTables ? [`${program}’s database has newer tables, so turns may be missing.`] : []),
    ...(missingHistory ? [`Earlier turns of this ${program} session were not found, and are missing.`] : []),
  ])

const personalKinds: Partial<Record<NonNullable<Redaction['personal']>, string>> = {
  name: 'Name',
  organization: 'Employer or school',
  health: 'Health detail',
  money: 'Money detail',
}

/** The uncertain finds that are sent. */
function findLines({ uncertain, ownName }: SharePreview): string[] {
  const sent = uncertain.filter(({ applied }) => !applied)
  return [
    ...sent.map(({ id, text, personal }) => {
      const found = personal
        ? `${personalKinds[personal]} “${truncate(oneLine(text), 60)}”`
        : `Possible secret “${truncate(oneLine(text), 16)}”`
      return `${found} will be sent (redact with --accept ${id})`
    }),
    ...(sent.some(({ personal }) => personal) ? ['Redact all of these personal details with --hide-personal.'] : []),
    ...(ownName ? [`Is “${oneLine(ownName.text)}” your name? Answer with: vivim share words --me NAME, or --not-me NAME`] : []),
  ]
}

const documentKinds = { cv: 'CV', lease: 'lease', letter: 'letter', form: 'form' }
const documentLines = ({ documents = [] }: SharePreview): string[] =>
  documents.map(({ id, kind, text, applied }) => {
    const found = `The ${documentKinds[kind]} “${truncate(oneLine(text), 40)}”`
    return applied
      ? `${found} is left out. The answers may repeat parts of it.`
      : `${found} is personal as a whole, and will be sent (leave it out with --accept ${id})`
  })

const WORDS_IN_WARNING = 10

/** Up to `limit` words of the second list, and why names may have been missed. */
function nameLines({ otherWords = [], moreWords = 0, otherLanguage, nameModel }: SharePreview, limit = Infinity): string[] {
  const sent = otherWords.filter(({ applied }) => !applied)
  const shown = sent.slice(0, limit).map(({ id, text }) => `${oneLine(text)} (${id})`)
  const more = sent.length + moreWords - shown.length
  const unread = whyUnread(nameModel)
  const consequence = nameModel?.blocksSharing ? 'Add --skip-name-model to share anyway.' : 'Names may have been missed.'
  return [
    ...(shown.length > 0
      ? [
          `Other words that may be personal will be sent (redact with --accept ID): ${shown.join(', ')}${more > 0 ? ` and ${more} more` : ''}`,
        ]
      : []),
    ...(otherLanguage ? ['Some of the text is not in English, where fewer names are found.'] : []),
    ...(unread ? [`${unread} ${consequence}`] : []),
  ]
}

/** What was and was not checked in a picture or in a file that cannot be read. */
export function describeUnread({ status, metadata }: Pick<FileCheck, 'status' | 'metadata'>): string {
  if (status === 'stripped') return 'hidden details removed; what it shows was not checked'
  return `its content was not checked; ${metadata === 'removed' ? 'hidden details removed' : 'it may hold hidden details, such as a location or an author'}`
}

function fileLine({ name, status, metadata, attachment }: SharePreview['files'][number]): string {
  const isUnread = status === 'stripped' || status === 'unchecked'
  const note = attachment === undefined ? ' (left out)' : isUnread ? ` (${describeUnread({ status, metadata })})` : ''
  return `File ${oneLine(name)}: ${status}${note}`
}

function uploadLines({ files, content, highlight }: SharePreview): string[] {
  return files.flatMap(({ unit, origin, attachment = -1 }) => {
    const file = content.attachments[attachment]
    const hint = file?.kind === 'image' && highlight?.picture !== attachment ? ` (show it on the card with --card ${unit})` : ''
    return file && origin === 'uploaded' ? `Your upload ${oneLine(file.name)} will be sent${hint}` : []
  })
}

const versionName = ({ number, title = 'a document' }: SharedVersion): string =>
  `Version ${number} of “${truncate(oneLine(title), 60)}”`

/** What the share holds, or lacks, that its text does not show. */
const resultWarnings = ({ versions = [], sources, gainsResults, brokenCode }: SharePreview): string[] => [
  ...(brokenCode
    ? [
        `${pluralize(brokenCode, 'page, diagram or piece of code', 'pages, diagrams or pieces of code')} may not work with these redactions.`,
      ]
    : []),
  ...versions.flatMap((one) =>
    one.shared && one.unsharedEdits ? `${versionName(one)} holds edits from turns that are not shared.` : [],
  ),
  ...versions.flatMap((one) => (one.shared && one.doubt ? `${versionName(one)} ${describeDoubt(one.doubt)}.` : [])),
  ...(sources?.leftOut ? [`Left out ${pluralize(sources.leftOut, 'cited source')}. Only public web pages are shared.`] : []),
  ...(gainsResults ? ['This share was made by an earlier release. The edit adds its sources and formats its documents.'] : []),
]

const versionLines = ({ versions = [] }: SharePreview): string[] =>
  [...Map.groupBy(versions, ({ document }) => document).values()]
    .filter((own) => own.length > 1 || !own[0]?.shared)
    .flat()
    .map((one) => `${versionName(one)} ${one.shared ? 'will be sent' : 'is left out'} (choose with --with-version ${one.unit})`)

/** What someone who skips the preview must still hear of. */
export const warningLines = (preview: SharePreview): string[] => [
  ...findLines(preview),
  ...(preview.nameModel ? [...documentLines(preview), ...nameLines(preview, WORDS_IN_WARNING)] : []),
  ...notUnderstoodLines(preview),
  ...resultWarnings(preview),
  ...preview.files.filter(({ status }) => status === 'unchecked' || status === 'unsupported').map(fileLine),
]

export function previewLines(preview: SharePreview): string[] {
  const { content, redactions, files, stakeholders, parts, omitted, privateQuote } = preview
  return [
    ...labelled('Content warning', content.warning),
    ...labelled('Title', content.title),
    ...(content.comment ? [escapeControls(content.comment)] : []),
    ...labelled('Quote', content.quote?.text),
    ...content.units.flatMap((unit) => unitLines(unit, preview)),
    '',
    ...labelled('Highlight', content.warning ? undefined : preview.highlight?.text),
    ...(parts.total > 0 ? [`Sharing ${parts.shared} of ${pluralize(parts.total, 'part')}.`] : []),
    ...(omitted > 0
      ? [`Left out ${pluralize(omitted, 'part')} of hidden, system, reasoning or tool content (see --include).`]
      : []),
    ...[...redactions, ...preview.uncertain]
      .filter(({ applied }) => applied)
      .map(
        ({ id, kind, detail, personal, text }) =>
          `Redacted ${personal ?? detail ?? kind} “${truncate(oneLine(text), 8)}” (undo with --keep ${id})`,
      ),
    ...findLines(preview),
    ...documentLines(preview),
    ...nameLines(preview),
    ...(preview.nameModel && preview.marked?.length === 0 ? ['Nothing is marked. Read it before you share.'] : []),
    ...files.map(fileLine),
    ...uploadLines(preview),
    ...versionLines(preview),
    ...(preview.sources?.shared ? [`Sharing links to ${pluralize(preview.sources.shared, 'public source')}.`] : []),
    ...resultWarnings(preview),
    ...notUnderstoodLines(preview),
    ...(privateQuote ? ['Warning: the quoted post is private. Everyone who gets this share can read the quote.'] : []),
    ...(preview.saved ?? []).map(
      ({ author: { name }, circle }) =>
        `This has text from a private post by ${oneLine(name)}. You can send it only to them${circle ? ` or to the circle ${oneLine(circle.name)}` : ''}.`,
    ),
    ...stakeholders.map(({ who, reachable }) => `${oneLine(who)} ${reachable ? 'will' : 'cannot'} be asked for consent.`),
  ]
}
