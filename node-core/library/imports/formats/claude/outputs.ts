/** Reads the tool calls whose input is what Claude shows to the person: drafts, cards and visuals. Each becomes one artifact. */
import type { DocumentVersion, Json, JsonObject } from '../../../../contract/content.ts'
import { claudeChart } from '../../../../text/chart-table.ts'
import { obj, objects, str, text } from '../fields.ts'
import { parsedJson } from '../message-builders.ts'
import { cardList } from './card-list.ts'

const MARKDOWN = 'text/markdown'

/** The model sometimes writes `variants` as JSON text, or the one draft beside it. */
function draftsIn(input: JsonObject): string {
  const variants = objects(parsedJson(input['variants']))
  return (variants.length > 0 ? variants : [input])
    .filter(({ body }) => text(body))
    .flatMap(({ label, subject, body }) => [text(label) && `### ${label}`, text(subject) && `**${subject}**`, body])
    .filter(Boolean)
    .join('\n\n')
}

export const isWidgetTool = (name: string): boolean => /(?:^|:|__)show_widget$/.test(name)

/** An inline visual is an SVG or a fragment of HTML. */
export function widgetOf(input: JsonObject): { kind: string; text: string; title: string | undefined } | undefined {
  const code = text(input['widget_code'])
  if (!code) return undefined
  const isSvg = /^\s*<svg\b/.test(code) && code.trimEnd().endsWith('</svg>') && !code.includes('<script')
  return { kind: isSvg ? 'image/svg+xml' : 'text/html', text: code, title: text(input['title']) }
}

/** Reads the cards of one conversation. */
export class Cards {
  readonly #failed = new Set<Json | undefined>()
  #untitled = 0

  /** `blocks`: those of all messages, because a call's result can be in a later one. */
  constructor(blocks: readonly JsonObject[] = []) {
    for (const [at, { is_error, tool_use_id }] of blocks.entries())
      if (is_error === true) this.#failed.add(tool_use_id ?? blocks[at - 1] ?? '')
  }

  /** Undefined for any other call. */
  read(call: JsonObject): DocumentVersion | undefined {
    const [name, input] = [str(call['name']) ?? '', obj(call['input'])]
    if (!input || this.#failed.has(call['id']) || this.#failed.has(call)) return undefined
    const title = text(input['summary_title']) ?? text(input['title'])
    const card = (content: string | undefined, kind = MARKDOWN): DocumentVersion | undefined => {
      if (!content) return undefined
      // Cards with one id would count as versions of one document.
      const id = title ?? (++this.#untitled > 1 ? `document ${this.#untitled}` : 'document')
      return { type: 'artifact', id, kind, text: content, raw: input, ...(title && { title }) }
    }
    if (/^message_compose_v\d+$/.test(name)) return card(draftsIn(input))
    if (/^\w+_display_v\d+$/.test(name)) return card(claudeChart(input) || cardList(input))
    const widget = isWidgetTool(name) ? widgetOf(input) : undefined
    return card(widget?.text, widget?.kind)
  }
}
