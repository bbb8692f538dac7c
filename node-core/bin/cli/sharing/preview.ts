/** Prints everything that a share's recipients get, and then what was redacted or left out. */
import type { SharePreview } from '../../../contract/api/social/shares.ts'
import type { PostUnit } from '../../../contract/social/post.ts'
import { escapeControls, oneLine, pluralize, truncate } from '../format.ts'

const labelled = (label: string, value: string | undefined): string[] => (value ? [`${label}: ${oneLine(value)}`] : [])

function unitLines(
  { role, kind, text, name, title, language, first, model, attachment }: PostUnit,
  preview: SharePreview,
): string[] {
  const speaker = first ? ['', `## ${role}${model ? ` (${oneLine(model)})` : ''}`] : []
  const file = preview.content.attachments[attachment ?? -1]
  const attached = preview.files.find((one) => file && one.attachment === attachment)?.text
  const facts = file ? [file.name, file.mime, file.alt] : [name, title, language]
  const isLabelled = file || name || title || kind === 'reasoning' || kind.startsWith('tool-')
  const label = isLabelled ? [`[${oneLine([kind, ...facts].filter(Boolean).join(' · '))}]`] : []
  return [...speaker, ...label, escapeControls((attached ?? text).trimEnd())]
}

export function previewLines(preview: SharePreview): string[] {
  const { content, redactions, uncertain, files, stakeholders, parts, omitted, privateQuote } = preview
  return [
    ...labelled('Content warning', content.warning),
    ...labelled('Title', content.title),
    ...(content.comment ? [escapeControls(content.comment)] : []),
    ...labelled('Quote', content.quote?.text),
    ...content.units.flatMap((unit) => unitLines(unit, preview)),
    '',
    ...(parts.total > 0 ? [`Sharing ${parts.shared} of ${pluralize(parts.total, 'part')}.`] : []),
    ...(omitted > 0
      ? [`Left out ${pluralize(omitted, 'part')} of hidden, system, reasoning or tool content (see --include).`]
      : []),
    ...redactions
      .filter(({ applied }) => applied)
      .map(({ id, kind, detail, text }) => `Redacted ${detail ?? kind} “${truncate(oneLine(text), 8)}” (undo with --keep ${id})`),
    ...uncertain
      .filter(({ applied }) => !applied)
      .map(({ id, text }) => `Possible secret “${truncate(oneLine(text), 16)}” will be sent (redact with --accept ${id})`),
    ...files.map(({ name, status }) => `File ${oneLine(name)}: ${status}`),
    ...(privateQuote ? ['Warning: the quoted post is private. Everyone who gets this share can read the quote.'] : []),
    ...stakeholders.map(({ who, reachable }) => `${oneLine(who)} ${reachable ? 'will' : 'cannot'} be asked for consent.`),
  ]
}
