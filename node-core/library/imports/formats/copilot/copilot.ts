/**
 * Imports Microsoft Copilot's CSV (`Conversation,Time,Author,Message`, newest first, no ids or time zones). Conversations
 * are keyed by title. Message ids are content hashes, so they stay stable when a later export adds or drops rows.
 */

import { createHash } from 'node:crypto'
import type { Conversation, Message } from '../../../../contract/content.ts'
import { type ImportReason, importReason } from '../../../../contract/library/import-reasons.ts'
import { headerCandidates } from '../../../../util/csv.ts'
import { csvRows } from '../../reading/csv.ts'
import type { DateOrder } from '../../reading/dates.ts'
import { headText } from '../detect.ts'
import { damaged } from '../documents.ts'
import type { ExportFile, ExportSource, Format, ImportItem } from '../format.ts'
import { anyHead, candidates } from '../heads.ts'
import { chain, emptyMessage, put, uniqueIds } from '../message-builders.ts'
import { guessAssistant, speakerOf } from '../speakers.ts'
import { timeOf, timeSurvey } from './times.ts'

type Field = 'title' | 'time' | 'author' | 'text'
type Columns = Record<Exclude<Field, 'author'>, number> & {
  /** Absent in the layout that lists only prompts. */
  author?: number
  /** Unrecognized columns. */
  others: readonly (readonly [index: number, name: string])[]
}
interface Row {
  time: string
  author: string
  text: string
  others: Record<string, string>
}

const columnNames: ReadonlyMap<string, Field> = new Map([
  ['conversation', 'title'],
  ['chatname', 'title'],
  ['time', 'time'],
  ['createdat', 'time'],
  ['timestamp', 'time'],
  ['author', 'author'],
  ['message', 'text'],
  ['messagecontent', 'text'],
])

/** Copilot in Windows apps logs only prompts. They form one conversation per app. */
const promptColumnNames: ReadonlyMap<string, Field> = new Map([
  ['clientapp', 'title'],
  ['timestamp', 'time'],
  ['prompt', 'text'],
])

/** Maps fields to column indexes. Returns undefined if the header is not Copilot's. */
function columnsOf(header: readonly string[], names = columnNames): Columns | undefined {
  const found: Partial<Record<Field, number>> = {}
  const others: [number, string][] = []
  for (const [index, name] of header.entries()) {
    const field = names.get(name.replace(/[\s_"]/g, '').toLowerCase())
    if (field && found[field] === undefined) found[field] = index
    else others.push([index, name || `column ${index + 1}`])
  }
  const { title, time: at, author, text } = found
  const complete = title !== undefined && at !== undefined && text !== undefined
  if (names === promptColumnNames) return complete ? { title, time: at, text, others } : undefined
  return complete && author !== undefined ? { title, time: at, author, text, others } : columnsOf(header, promptColumnNames)
}

const delimiterOf = (head: string): string | undefined => headerCandidates(head).find(({ names }) => columnsOf(names))?.delimiter
const isCopilot = (head: string): boolean => !/^\s*[[{]/.test(head) && delimiterOf(head) !== undefined

export const copilot: Format = {
  source: 'copilot',
  name: 'copilot',
  detect: async (source) => ((await anyHead(candidates(source, '.csv'), isCopilot)) ? 1 : 0),

  async *read(source, context) {
    for (const file of candidates(source, '.csv')) {
      try {
        yield* readFile(file, source, context.signal)
      } catch (error) {
        yield damaged(source.files.length === 1, error)
      }
    }
  },
}

/** Yields the data rows, skipping title rows, empty rows and repeated headers. */
async function* dataRows(file: ExportFile, delimiter: string, signal: AbortSignal) {
  let columns: Columns | undefined
  let number = 0
  for await (const row of csvRows(file, { delimiter, signal })) {
    number++
    const header = row.every((cell) => cell.length < 100) ? columnsOf(row) : undefined
    if (header) columns = header
    else if (columns && row.some((cell) => cell.trim() !== '')) yield { row, number, columns }
  }
}

interface Survey {
  /** Row count by conversation title. */
  rows: Map<string, number>
  newestFirst: boolean
  order: DateOrder
  warnings: ImportReason[]
}

/** First pass: counts rows so that the second pass can release each conversation at its last row. */
async function survey(file: ExportFile, delimiter: string, signal: AbortSignal): Promise<Survey> {
  let first = ''
  let last = ''
  const rows = new Map<string, number>()
  const times = timeSurvey()
  for await (const { row, columns } of dataRows(file, delimiter, signal)) {
    const title = row[columns.title] ?? ''
    rows.set(title, (rows.get(title) ?? 0) + 1)
    const written = row[columns.time] ?? ''
    times.add(written)
    first ||= written
    last = written || last
  }
  // Microsoft writes the month first. Spreadsheets that use semicolons are in day-first locales.
  const { order, warnings } = times.finish(delimiter === ';' ? 'day-first' : 'month-first')
  return { rows, order, warnings, newestFirst: (timeOf(first, order) ?? Number.POSITIVE_INFINITY) >= (timeOf(last, order) ?? 0) }
}

async function* readFile(file: ExportFile, source: ExportSource, signal: AbortSignal): AsyncIterable<ImportItem> {
  const delimiter = delimiterOf(await headText(file))
  if (!delimiter) return
  const { rows, newestFirst, order, warnings } = await survey(file, delimiter, signal)
  for (const reason of warnings) yield { type: 'warning', ref: file.path, reason }
  const open = new Map<string, Row[]>()
  for await (const { row, number, columns } of dataRows(file, delimiter, signal)) {
    const title = row[columns.title] ?? ''
    const gathered = open.getOrInsert(title, [])
    gathered.push({
      time: row[columns.time] ?? '',
      author: columns.author === undefined ? 'user' : (row[columns.author]?.trim() ?? ''),
      text: row[columns.text] ?? '',
      others: othersIn(row, columns),
    })
    if (row[columns.text] === undefined) {
      yield { type: 'unreadable', ref: `${file.path} row ${number}`, reason: importReason('few-fields', { fields: row.length }) }
      gathered.pop()
      rows.set(title, (rows.get(title) ?? 1) - 1)
    }
    if (gathered.length < (rows.get(title) ?? 0)) continue
    open.delete(title)
    if (gathered.length === 0) continue
    const ref = `${source.files.length > 1 ? `${file.path} ` : ''}“${title}”`
    yield { type: 'conversation', ref, conversation: conversationOf(title, oldestFirst(gathered, newestFirst, order), order) }
  }
}

/**
 * Orders one conversation's rows. The file may have been sorted in a spreadsheet, so its own direction decides last. Rows are
 * not sorted by time, because local times repeat when the clocks change.
 */
function oldestFirst(rows: Row[], newestFirst: boolean, order: DateOrder): Row[] {
  const isPrompt = (row: Row | undefined): boolean => speakerOf(row?.author) === 'user'
  const times = rows.flatMap((row) => timeOf(row.time, order) ?? [])
  const votes = times.slice(1).reduce((sum, at, n) => sum + Math.sign((times[n] ?? at) - at), 0)
  const opensLast = Number(isPrompt(rows.at(-1))) - Number(isPrompt(rows[0]))
  if ((votes || opensLast || Number(newestFirst)) > 0) rows.reverse()
  // A prompt and its answer often have the same time, and sorting leaves such rows in their old order.
  const ordered: Row[] = []
  for (let from = 0, to = 0; from < rows.length; from = to) {
    while (to < rows.length && rows[to]?.time === rows[from]?.time) to++
    const run = rows.slice(from, to)
    if (!isPrompt(ordered.at(-1)) && !isPrompt(run[0]) && isPrompt(run.at(-1))) run.reverse()
    for (const row of run) ordered.push(row)
  }
  return ordered
}

/** Collects values from unrecognized and unnamed columns. */
function othersIn(row: readonly string[], { others, ...fields }: Columns): Record<string, string> {
  const found: Record<string, string> = {}
  for (const [index, name] of others) if (row[index] && name !== '__proto__') found[name] = row[index]
  const named = others.length + Object.keys(fields).length
  for (const [index, value] of row.entries()) if (index >= named && value) found[`column ${index + 1}`] = value
  return found
}

function conversationOf(title: string, rows: readonly Row[], order: DateOrder): Conversation {
  const unique = uniqueIds()
  const messages: Message[] = rows.map((row) => {
    const message = emptyMessage('', null, /copilot/i.test(row.author ?? '') ? 'assistant' : speakerOf(row.author))
    message.id = unique(createHash('sha256').update(`${row.time}\0${message.role}\0${row.text}`).digest('base64url').slice(0, 22))
    put(message, 'time', timeOf(row.time, order))
    if (speakerOf(row.author) === 'unknown' && row.author) message.author = row.author
    if (Object.keys(row.others).length > 0) message.extra = row.others
    if (row.text) message.parts.push({ type: 'text', text: row.text })
    return message
  })
  guessAssistant(messages)
  chain(messages)
  const conversation: Conversation = { source: 'copilot', key: `name:${title}`, messages }
  if (title) conversation.title = title
  put(conversation, 'created', messages.find((message) => message.time !== undefined)?.time)
  put(conversation, 'updated', messages.findLast((message) => message.time !== undefined)?.time)
  return conversation
}
