/** Reads conversation turns from Gemini's JSON or HTML activity log, in file order. */

import { hash } from 'node:crypto'
import type { JsonObject } from '../../../../contract/content.ts'
import type { ImportReason } from '../../../../contract/import-reasons.ts'
import { htmlCells } from '../../reading/html.ts'
import { jsonElements } from '../../reading/json.ts'
import { arr, copyUnmapped, type Fields, nonEmptyObject, obj, objects, str, text, time, unmappedFields } from '../fields.ts'
import type { ExportFile } from '../format.ts'
import { readCell } from './cells.ts'
import { readTitle } from './titles.ts'

export interface Activity {
  /** The timestamp in seconds plus a hash of the prompt. Stable across exports. */
  id: string
  /** Unix milliseconds, or undefined if unparseable. */
  time: number | undefined
  prompt: string
  /** HTML, in the order shown. */
  answers: string[]
  /** Names of prompt attachments and response images in the log's folder. */
  attached: string[]
  pictures: string[]
  /** Web pages cited by the response. */
  sources: JsonObject[]
  extra: JsonObject | undefined
}

/** Matches the product name, which is the same in every locale. */
export const isGemini = (words: string): boolean => /gemini|\bbard\b/i.test(words)

/** An unreadable log entry with its zero-based index. */
export interface UnreadableActivity {
  index: number
  error: ImportReason
}

export async function* activitiesOf(file: ExportFile, signal: AbortSignal): AsyncIterable<Activity | UnreadableActivity> {
  const html = /\.html?$/i.test(file.path) || /^\s*</.test(new TextDecoder().decode(await file.head(64)))
  if (html) {
    for await (const cell of htmlCells(file, 'outer-cell', { signal })) {
      const activity = parseHtmlActivity(cell)
      if (activity) yield activity
    }
    return
  }
  for await (const element of jsonElements(file, { signal })) {
    if ('error' in element) yield element
    else {
      const record = obj(element.value)
      const activity = record && parseJsonActivity(record)
      if (activity) yield activity
    }
  }
}

const recordFields = new Set([
  'header',
  'title',
  'time',
  'products',
  'activityControls',
  'safeHtmlItem',
  'subtitles',
  'attachedFiles',
  'imageFile',
])
const htmlFields = new Set(['html', 'htmlValue'])
const fileFields = new Set(['name'])
const subtitleFields = new Set(['name', 'url'])

function parseJsonActivity(record: JsonObject): Activity | undefined {
  const products = (arr(record['products']) ?? []).map((product) => str(product) ?? '')
  if (![str(record['header']) ?? '', ...products].some(isGemini)) return undefined
  const items = objects(record['safeHtmlItem'])
  const answers = items.flatMap((item) => text(item['html']) ?? text(item['htmlValue']) ?? [])
  // Newer records may have the answer as plain text instead.
  const plain = answers.length === 0 ? text(record['text']) : undefined
  if (plain) answers.push(`<pre>${escapeHtml(plain)}</pre>`)
  const prompt = readTitle(str(record['title']) ?? '', answers.length > 0)
  if (prompt === undefined) return undefined

  const attached = [
    ...new Set((arr(record['attachedFiles']) ?? []).flatMap((file) => text(file) ?? text(obj(file)?.['name']) ?? [])),
  ]
  const picture = text(record['imageFile'])
  const extra = nonDefaultLabels(str(record['header']), str(record['title']) ?? '', prompt)
  const files = objects(record['attachedFiles']).filter((file) => unmappedFields(file, fileFields))
  if (files.length > 0) extra['attachedFiles'] = files
  const sources: JsonObject[] = []
  const others: JsonObject[] = []
  for (const line of objects(record['subtitles'])) {
    const url = text(line['url'])
    if (url && /^https?:/i.test(url)) sources.push(line)
    // Skip subtitles that only repeat an attachment's name.
    else if (!(url && attached.includes(url)) || unmappedFields(line, subtitleFields)) others.push(line)
  }
  if (others.length > 0) extra['subtitles'] = others
  const itemRest = items.flatMap((item) => unmappedFields(item, htmlFields) ?? [])
  if (itemRest.length > 0) extra['safeHtmlItem'] = itemRest
  copyUnmapped(extra, record, recordFields)
  if (plain) delete extra['text']
  return finish(time(record['time']), prompt, answers, {
    attached,
    pictures: picture && !attached.includes(picture) ? [picture] : [],
    sources,
    extra: nonEmptyObject(extra),
  })
}

function parseHtmlActivity(html: string): Activity | undefined {
  const cell = readCell(html)
  if (!cell || !isGemini(cell.header)) return undefined
  const answers = cell.answer === '' ? [] : [cell.answer]
  const prompt = readTitle(cell.title, answers.length > 0)
  if (prompt === undefined) return undefined
  const extra: Fields = { ...nonDefaultLabels(cell.header, cell.title, prompt), ...(cell.zone ? { zone: cell.zone } : {}) }
  return finish(cell.time, prompt, answers, {
    attached: cell.attached,
    pictures: cell.pictures,
    sources: [],
    extra: nonEmptyObject(extra),
  })
}

/** Preserves the product name and title verb if they differ from the defaults. */
function nonDefaultLabels(header: string | undefined, title: string, prompt: string): Fields {
  const extra: Fields = {}
  const named = header?.trim()
  if (named && named !== 'Gemini Apps') extra['header'] = named
  const whole = title.trimEnd()
  const verb = whole.endsWith(prompt) ? whole.slice(0, whole.length - prompt.length).trim() : ''
  if (verb && verb !== 'Prompted') extra['verb'] = verb
  return extra
}

const escapeHtml = (plain: string) => plain.replace(/&/g, '&amp;').replace(/</g, '&lt;')

function finish(
  when: number | undefined,
  prompt: string,
  answers: string[],
  beside: Pick<Activity, 'attached' | 'pictures' | 'sources' | 'extra'>,
): Activity {
  const words = hash('sha256', prompt.replace(/\s+/g, ' ').trim()).slice(0, 16)
  return { id: `${when === undefined ? 'undated' : Math.floor(when / 1000)}-${words}`, time: when, prompt, answers, ...beside }
}
