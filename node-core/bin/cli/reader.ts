/** Renders units as text. Markdown is printed as is; reasoning and tool use collapse to one line each. */

import { describeDoubt } from '../../contract/library/document-doubt.ts'
import { withoutMarkers } from '../../contract/library/inline-markers.ts'
import { withoutTerminalCodes } from '../../text/terminal-codes.ts'
import type { OutputOf } from '../client/client.ts'
import { bytes, escapeControls, formatDateTime, oneLine, truncate } from './format.ts'
import type { Terminal } from './terminal.ts'

export type UnitView = OutputOf<'units.get'>
/** Replaces a unit's text with the user's edited version, if any, and sets `edited`. */
export type ApplyEdits = (unit: UnitView) => { unit: UnitView; edited: boolean }
type TextStyle = Pick<Terminal, 'bold' | 'dim'>

export interface Reader {
  /** Returns the output for the next unit. */
  add(unit: UnitView): string
  /** Returns any remaining output. */
  end(): string
}

/**
 * Renders the units of a branch in order.
 * @param all show hidden and folded messages, reasoning, tool calls and tool results in full
 * @param mark the message to highlight
 * @param asEdited applies the user's edits
 */
export function createReader(
  look: TextStyle,
  { all, mark, asEdited }: { all: boolean; mark?: string | undefined; asEdited?: ApplyEdits },
): Reader {
  let passedOver = 0
  let skipping = false
  let current: string | undefined
  /** The part that was printed last, and whether it ended its line. */
  let open: { part: number; ended: boolean } | undefined
  const passed = (): string => {
    if (passedOver === 0) return ''
    const line = look.dim(
      `(${passedOver === 1 ? '1 message' : `${passedOver} messages`} hidden; --all shows ${passedOver === 1 ? 'it' : 'them'}.)`,
    )
    passedOver = 0
    return `${line}\n`
  }
  return {
    add(received) {
      const { unit, edited } = asEdited?.(received) ?? { unit: received, edited: false }
      let text = ''
      if (unit.message !== current) {
        current = unit.message
        const closing = open && !open.ended ? '\n' : ''
        skipping = !all && (unit.hidden === true || unit.folded === true) && unit.message !== mark
        open = undefined
        if (skipping) passedOver += 1
        text = skipping ? closing : `${closing}${passed()}${headOf(unit, look, unit.message === mark)}\n`
      }
      if (skipping) return text
      // Units of the same part are contiguous text. Each new part starts on a new line.
      if (open && open.part !== unit.part && !open.ended) text += '\n'
      const body = edited ? marked(bodyOf(unit, look, all), look) : bodyOf(unit, look, all)
      open = { part: unit.part, ended: body.endsWith('\n') }
      return text + body
    },
    end: () => `${open && !open.ended ? '\n' : ''}${passed()}`,
  }
}

function headOf(
  { role, author, time, model, siblings, message, hidden, folded }: UnitView,
  look: TextStyle,
  marked: boolean,
): string {
  const facts = [
    author ? oneLine(author) : undefined,
    time === undefined ? undefined : formatDateTime(time),
    model ? oneLine(model) : undefined,
    hidden ? 'hidden' : folded ? 'folded' : undefined,
    siblings ? `‹${siblings.index + 1}/${siblings.count}›` : undefined,
  ].filter((fact) => fact !== undefined)
  const branches = siblings
    ? [
        ['‹', siblings.previous],
        ['›', siblings.next],
      ]
        .filter(([, id]) => id)
        .map(([sign, id]) => `  ${sign} --branch ${id}`)
    : []
  return [
    `\n${look.bold(`${marked ? '▸ ' : ''}${role}`)}${facts.length > 0 ? look.dim(` · ${facts.join(' · ')}`) : ''}`,
    look.dim(message),
    ...branches.map(look.dim),
  ].join('\n')
}

/** Appends a note saying that the user edited the text. */
function marked(body: string, look: TextStyle): string {
  const end = body.trimEnd().length
  return `${body.slice(0, end)}\n${look.dim('(Your version; --original shows the original.)')}\n${body.slice(end).replace('\n', '')}`
}

/** The short description of a call that gives a subagent its task. The task itself is part of the subagent's branch. */
function taskOf(input: unknown): string | undefined {
  const { prompt, description } = Object(input)
  return typeof prompt === 'string' && typeof description === 'string' ? description : undefined
}

/** One unit's text. */
export function bodyOf(unit: UnitView, look: TextStyle, all: boolean): string {
  const { kind, text, name, title, file, data, error } = unit
  const label = oneLine(title ?? name ?? '')
  const folded = (what: string, full: string): string => {
    const head = `[${what}${label ? ` ${label}` : ''}]`
    if (all) return `${look.dim(head)}\n${look.dim(escapeControls(full))}\n`
    return `${look.dim(`${head} ${truncate(oneLine(full), 100)}`.trimEnd())}\n`
  }
  switch (kind) {
    case 'reasoning':
      // As in a share, reasoning is left out unless it is asked for.
      return folded('reasoning', all ? text : '')
    case 'tool-call':
      return folded(
        'tool call',
        (!all && taskOf(data)) || (data === undefined ? text : JSON.stringify(data, null, all ? 2 : undefined)),
      )
    case 'tool-result':
      return folded(error ? 'tool error' : 'tool result', withoutTerminalCodes(text))
    case 'unknown':
      if (label === 'awaited' && data == null)
        return `${look.dim('[not synced yet, or damaged: “vivim doctor” lists any damage]')}\n`
      return folded('of unknown type', data === undefined ? text : JSON.stringify(data))
    case 'artifact':
      return `${look.dim(`[document ${label}${unit.doubt ? `; ${describeDoubt(unit.doubt)}` : ''}]`)}\n${endingLine(escapeControls(withSources(unit)))}`
    case 'attachment': {
      const facts = file
        ? [file.mime, file.size === undefined ? undefined : bytes(file.size), file.blob ?? 'not in the export']
        : []
      return `${look.dim(`[${file?.kind ?? 'file'} ${label}: ${facts.filter(Boolean).join(', ')}]`)}\n`
    }
    default:
      return escapeControls(withSources(unit))
  }
}

/** Replaces the provider's citation markers with a list of sources below the text. */
function withSources({ text, citations = [] }: UnitView): string {
  const plain = withoutMarkers(text)
  const sources = new Set(
    citations.map(({ number, title, url }) => `\n[${number}] ${oneLine([title, url].filter(Boolean).join(' '))}`),
  )
  const body = plain.trimEnd()
  return body + [...sources].join('') + plain.slice(body.length)
}

const endingLine = (text: string): string => (text.endsWith('\n') ? text : `${text}\n`)
