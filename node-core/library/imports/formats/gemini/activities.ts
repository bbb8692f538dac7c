/** Reads conversation turns from Gemini's JSON or HTML activity log, in file order. */

import { hash } from 'node:crypto'
import type { JsonObject } from '../../../../contract/content.ts'
import { type ImportReason, importReason } from '../../../../contract/library/import-reasons.ts'
import { htmlCells } from '../../reading/html.ts'
import { jsonElements } from '../../reading/json.ts'
import { arr, copyUnmapped, type Fields, nonEmptyObject, obj, objects, str, text, time, unmappedFields } from '../fields.ts'
import type { ExportFile } from '../format.ts'
import { holdsText } from '../shared/unknown.ts'
import { readCell } from './cells.ts'
import { canvasTitle, readTitle } from './titles.ts'

export interface Activity {
  /** The timestamp in seconds plus a hash of the prompt. Stable across exports. */
  id: string
  /** Unix milliseconds, or undefined if unparseable. */
  time: number | undefined
  prompt: string
  /** Ids that earlier versions gave this turn if they did not know its verb, time zone or date format. */
  formerIds(): string[]
  /** The chat's id, which newer records link to. */
  chat: string | undefined
  /** Whether `prompt` is the whole title because its verb is not listed. */
  unknownVerb: boolean
  /** A document that this record created. */
  canvas: { title: string; text: string } | undefined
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
      const place = record && unknownPlaceIn(record, activity !== undefined)
      if (place) yield { index: element.index, error: importReason('not-of-export', { place }) }
    }
  }
}

/** Names the field of a record whose text is not imported. A record without a header belongs to no known product. */
function unknownPlaceIn(record: JsonObject, isRead: boolean): string | undefined {
  if (!isRead) return !record['header'] && !record['products'] && holdsText(record) ? 'header' : undefined
  return objects(record['safeHtmlItem']).some((item) => !item['html'] && !item['htmlValue'] && holdsText(item))
    ? 'safeHtmlItem'
    : undefined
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
  const title = str(record['title']) ?? ''
  const canvas =
    answers.length > 0
      ? undefined
      : canvasOf(
          title,
          objects(record['subtitles']).map((line) => str(line['name']) ?? ''),
        )
  const prompt = canvas ? '' : readTitle(title, true)
  if (prompt === undefined) return undefined

  const attached = [
    ...new Set((arr(record['attachedFiles']) ?? []).flatMap((file) => text(file) ?? text(obj(file)?.['name']) ?? [])),
  ]
  const picture = text(record['imageFile'])
  const extra = nonDefaultLabels(str(record['header']), title, prompt)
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
  if (others.length > 0 && !canvas) extra['subtitles'] = others
  const itemRest = items.flatMap((item) => unmappedFields(item, htmlFields) ?? [])
  if (itemRest.length > 0) extra['safeHtmlItem'] = itemRest
  copyUnmapped(extra, record, recordFields)
  if (plain) delete extra['text']
  const when = time(record['time'])
  return finish(when, title, prompt, answers, {
    canvas,
    chat: chatIn(JSON.stringify([record['titleUrl'], record['details'], sources])),
    formerIds: () => [idOf(when, title)],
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
  const canvas = canvasOf(cell.title, cell.title.split('\n').slice(1))
  const prompt = canvas ? '' : readTitle(cell.title, true)
  if (prompt === undefined) return undefined
  const extra: Fields = {
    ...nonDefaultLabels(cell.header, canvas ? '' : cell.title, prompt),
    ...(cell.zone ? { zone: cell.zone } : {}),
  }
  return finish(cell.time, cell.title, prompt, answers, {
    canvas,
    chat: chatIn(cell.details),
    formerIds: () => [
      idOf(cell.time, cell.title),
      idOf(cell.wallClock, cell.title),
      idOf(cell.wallClock, prompt),
      // Without a readable date, the whole cell was taken for the prompt.
      idOf(undefined, readTitle(readCell(html, () => undefined)?.title ?? '', true) ?? ''),
    ],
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

const chatIn = (links: string): string | undefined =>
  /gemini\.google\.com\/(?:u\/\d+\/)?(?:app|gem\/[\w-]+)\/(?:c\/)?([\w-]{6,64})/.exec(links)?.[1]

function canvasOf(title: string, lines: readonly string[]): Activity['canvas'] {
  const name = canvasTitle(title)
  return name === undefined ? undefined : { title: name, text: lines.join('\n') }
}

export const idOf = (when: number | undefined, prompt: string): string =>
  `${when === undefined ? 'undated' : Math.floor(when / 1000)}-${hash('sha256', prompt.replace(/\s+/g, ' ').trim()).slice(0, 16)}`

function finish(
  when: number | undefined,
  title: string,
  prompt: string,
  answers: string[],
  rest: Omit<Activity, 'id' | 'time' | 'prompt' | 'answers' | 'unknownVerb'>,
): Activity {
  return {
    id: idOf(when, rest.canvas?.title ?? prompt),
    time: when,
    prompt,
    answers,
    unknownVerb: prompt === title.trim(),
    ...rest,
  }
}
