/** Providers embed citations and widgets in their text. Stored text keeps them. */
import { chatgptChart } from '../../text/chart-table.ts'
import { outsideCode } from '../../text/markdown-fences.ts'
import { attempt } from '../attempt.ts'

/** ChatGPT's stand between private-use characters. */
const marker = /\ue200([^\ue200\ue201]*)\ue201|[\ue200-\ue206]/g
const chatgptCitation = /\ue200(?:file)?cite[^\ue200\ue201]*\ue201/g
/** Grok's are elements that name a card by its id. */
export const grokCard = /<grok:render [^<>]*>\s*(?:<argument [^<>]*>[^<]*<\/argument>\s*){0,20}<\/grok:render>/g

/** Removes the markers that mean nothing without the provider's data. */
export const withoutCitationMarkers = (text: string): string => text.replace(chatgptCitation, '').replace(grokCard, '')

/** ChatGPT's earlier markers of citations and pictures, and the lines around its drafts and cards. Inline code is matched to skip it. */
const writtenMarker =
  /(`[^`\n]*`)| ?\(\[turn\d+[a-z]+\d+\]\)|【\d+(?::\d+)?†[^【】\n]{0,300}】|【\{"image_fetch":[^【】\n]{0,300}】\n?|^[ \t]{0,8}:::(?:(?:writing|contextList)(\{[^\n]{0,1000}?\})?[ \t]*\r?\n?|[ \t]*(?:$\n?|(?=\ufdd0)))/gm

/** A draft keeps its subject. */
function withoutWrittenMarkers(prose: string): string {
  return prose.replace(writtenMarker, (_, code: string | undefined, attributes = '') => {
    const subject = /\b(?:subject|title)="([^"]+)"/.exec(attributes)?.[1]
    return code ?? (subject ? `**${subject}**\n\n` : '')
  })
}

/** Removes the markers, keeping the visible name of an entity, product or link, and the data of a chart. */
export function withoutMarkers(text: string): string {
  const shown = text.replace(grokCard, '').replace(marker, (_, inside: string | undefined) => {
    const [kind = '', value = ''] = inside?.split('\ue202') ?? []
    if (kind.endsWith('entity')) return entityName(value)
    if (kind === 'genui') return chartIn(value)
    return /^(?:url|link|link_title|video|navlist)$/.test(kind) ? value : ''
  })
  return /【|:::|\[turn/.test(shown) ? outsideCode(shown, withoutWrittenMarkers) : shown
}

/** An entity is a JSON array of its category, name and description. */
function entityName(json: string): string {
  try {
    const name: unknown = JSON.parse(json)[1]
    return typeof name === 'string' ? name : ''
  } catch {
    return json
  }
}

/** A widget is an object with one field, which has the widget's name. */
function chartIn(json: string): string {
  const widget = attempt(() =>
    Object.entries<{ content?: unknown } | null>(JSON.parse(json)).find(([name]) => name.includes('chart')),
  )
  const table = chatgptChart(widget?.[1]?.content ?? widget?.[1])
  return table && `\n\n${table}\n\n`
}
