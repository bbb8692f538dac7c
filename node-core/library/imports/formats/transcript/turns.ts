/** Cuts a text into turns at its speakers' labels, and makes a conversation of them. */
import type { Conversation, Message, Role } from '../../../../contract/content.ts'
import { titleFromText } from '../../../../contract/library/title.ts'
import type { Label } from '../../../../text/label-line.ts'
import { parseWrittenTime } from '../../reading/dates.ts'
import { time } from '../fields.ts'
import { answerParts, put } from '../message-builders.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { type Turn, tidyCopied } from './copied.ts'

/** A line that starts a turn. */
export interface Cut {
  at: number
  role: Role
  label: Label
  /** The label's line has a preview of the message, as in a copy from Claude. */
  hasPreview: boolean
}

const utcTime = /(\d{4}-\d\d-\d\d)[ _T](\d\d)[:-](\d\d)(?:[:-](\d\d))?(?:\.\d+)?Z/
function utcTimeIn(text: string): number | undefined {
  const [, day, hour, minute, second = '00'] = utcTime.exec(text) ?? []
  return day ? time(`${day}T${hour}:${minute}:${second}Z`) : undefined
}

/** The turn from a label up to the line `end`. */
export function turnAt(lines: readonly string[], { at, role, label, hasPreview }: Cut, end = lines.length): Turn {
  const [line = '', ...body] = lines.slice(at, end)
  // In a callout, the message is quoted together with its label.
  const isCallout = label.shape === '>' && (label.rest.trim() !== '' || body[0]?.startsWith('>'))
  const own = isCallout ? body.map((one) => one.replace(/^> ?/, '')) : body
  const written = line.slice(0, Math.min(300, line.length - label.rest.length))
  return tidyCopied({ role, lines: [label.rest, ...own], time: utcTimeIn(written) }, hasPreview)
}

/** Drops the rule that separates turns. Ids are made from this text, so any further cleaning must come after them. */
export const messageOf = ({ role, lines, time }: Turn): Message =>
  buildMessage(
    role,
    answerParts(
      lines
        .join('\n')
        .trim()
        .replace(/\n(?:---|\*\*\*)$/, '')
        .trim(),
    ),
    { time },
  )

const created = /^\*{0,2}(?:created|date)[:*" ]+([^"\n]+)/im
const started = /^[>*\- ]{0,6}(?:started|start (?:time|date)|created|date)[:*" ]+([^"\n]+)/im

/** The date in a header's field, unless it could be read in two ways. */
function dateIn(preamble: string, field = created): number | undefined {
  const date = parseWrittenTime(field.exec(preamble)?.[1]?.trim() ?? '')
  return date?.order === 'ambiguous' ? undefined : date?.time
}

/** `before`: the lines before the first label. */
export function transcriptOf({ before, turns }: { before: readonly string[]; turns: Turn[] }): Conversation | undefined {
  const preamble = before.join('\n').trim()
  const heading = /^(?:#|title:) (.+)/m.exec(preamble)?.[1] ?? ''
  const conversation = linearConversation(/ from Cursor\b/.test(preamble) ? 'cursor' : 'transcript', turns.map(messageOf), {
    title: titleFromText(heading.replace(new RegExp(`\\(?${utcTime.source}\\)?\\s*$`), '')),
    created: dateIn(preamble),
    extra: preamble ? { preamble } : undefined,
  })
  // The key is made from `created`, so these dates come after it.
  if (conversation) put(conversation, 'created', conversation.created ?? utcTimeIn(heading) ?? dateIn(preamble, started))
  return conversation
}
