/** Builds the text that a link host's own page shows for an upload. */
import { assistantName } from '../../contract/library/assistant-name.ts'
import { withoutMarkers } from '../../contract/library/inline-markers.ts'
import { highlightIn } from '../../contract/social/highlight.ts'
import type { Upload } from '../../contract/social/links/upload.ts'
import { isSaid } from '../../contract/social/turns.ts'
import { fittedPhoto } from '../../render/host/fitting.ts'
import { type HostOptions, isImage, type RenderedPage } from '../../render/job.ts'
import { type PageLanguage, pageMessages } from '../../render/language.ts'
import { drawPage } from '../../render/render-page.ts'

type Shown = Pick<Upload, 'author' | 'content' | 'files' | 'highlight' | 'published'>

/** HTML, which the host takes as Markdown. */
export function formattedPage(
  { content, files, author, published, highlight }: Shown,
  language: PageLanguage,
  host: HostOptions,
): Promise<RenderedPage> {
  const urls = content.attachments.map(({ mime }, index) => {
    const bytes = files[index]
    return bytes && isImage(mime) ? fittedPhoto(`data:${mime};base64,${bytes.toBase64()}`, bytes) : null
  })
  const name = author?.name || author?.handle
  const byline = { published, author: name ? { name } : undefined }
  return drawPage({
    language,
    host,
    blocks: [{ kind: 'article', content, highlight: highlightIn(content, highlight), files: urls, ...byline }],
  })
}

/** For a host that has turned Markdown off. It cannot fold anything, so steps are only named. */
export function plainPage(
  { content, author }: Shown,
  language: PageLanguage,
  { hasReplies, hasFiles, invite }: HostOptions,
): string {
  const { warning, title, comment, quote, units, attachments } = content
  const messages = pageMessages[language]
  const say = (id: keyof typeof messages, value = ''): string => messages[id].replaceAll(/\{\w+\}/g, () => value)
  const name = author?.name || author?.handle
  let speaker = ''
  const conversation = units.flatMap((unit) => {
    if (unit.kind === 'attachment' || unit.step) return []
    if (!isSaid(unit) && unit.kind !== 'artifact' && unit.kind !== 'code')
      return `[${unit.name ?? messages['content.link.step']}]`
    const [role, model] = [unit.role === 'tool' ? 'assistant' : unit.role, unit.model ?? content.model]
    const before = speaker
    speaker = role === 'assistant' && model ? assistantName(model) : messages[`content.speaker.${role}`]
    const doubt = unit.doubt && say(`content.artifact.doubt.${unit.doubt}`)
    return [speaker !== before && `── ${speaker} ──`, unit.title, doubt, withoutMarkers(unit.text).trim()]
  })
  return [
    warning && say('content.warning', warning),
    title,
    name,
    comment,
    quote && `> ${quote.text}`,
    ...conversation,
    ...attachments.map((file) => say(hasFiles ? 'content.link.file' : 'content.link.left-out', file.name)),
    hasReplies && say('content.link.reply', name),
    messages['content.page.about'],
    invite && say('content.link.invite', name),
  ]
    .filter(Boolean)
    .join('\n\n')
}
