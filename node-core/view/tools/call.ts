/** Tool calls and their results. */

import { Bot, CircleAlert, CornerDownRight, FilePen, FileText, ListChecks, Search, Terminal, Wrench } from 'lucide-react'
import { type ComponentProps, Fragment, createElement as h, type ReactNode } from 'react'
import { type IntlShape, useIntl } from 'react-intl'
import { withoutTerminalCodes } from '../../text/terminal-codes.ts'
import { totalChanges } from '../../text/tools/changes.ts'
import type { PlanItem, Step } from '../../text/tools/step-types.ts'
import { failedCommands, inputOf, stepOf, stepsIn, type ToolUnit, tallyOf } from '../../text/tools/steps.ts'
import { Fold } from '../fold.ts'
import { Code, type Text, useText } from '../kit.ts'
import { TaskMark } from '../markdown/elements.ts'
import { Markdown } from '../markdown/markdown.ts'
import { Change, Counts } from './diff.ts'
import { firstLine, formatValue, summaryOf } from './summary.ts'

type Identified = ToolUnit & { readonly id: string }
type Look = Pick<ComponentProps<typeof Fold>, 'icon' | 'title' | 'summary' | 'badge' | 'startsOpen' | 'inside'>

const baseName = (path: string): string => path.replace(/^.*[\\/]/, '')

export const Value = ({ value, id, name }: { value: unknown; id: string; name: string }): ReactNode =>
  h(Code, {
    code: formatValue(value),
    language: typeof value === 'string' ? undefined : 'json',
    name,
    id: `${id} value`,
    wrapped: true,
  })

/** An object's fields as a list, with strings unescaped. */
function Fields({ value, id }: { value: unknown; id: string }): ReactNode {
  const name = useText()('content.tool.input')
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return h(Value, { value, id, name })
  const rows = Object.entries(value).map(([key, field]) =>
    h(Fragment, { key }, h('dt', null, key), h('dd', { dir: 'auto' }, formatValue(field))),
  )
  return h('dl', { className: 'v-fields' }, rows)
}

const checklist = (items: readonly PlanItem[]): ReactNode =>
  h(
    'ul',
    { className: 'v-checklist' },
    items.map(({ text, state }, key) =>
      h('li', { key, 'className': 'v-task', 'data-state': state }, h(TaskMark, { done: state === 'done' }), h('bdi', null, text)),
    ),
  )

function lookOf(unit: Identified, step: Step, text: Text): Look {
  const { id, name = text('content.tool') } = unit
  const fields = (): ReactNode => h(Fields, { value: inputOf(unit), id })
  switch (step.kind) {
    case 'edit':
      return {
        icon: FilePen,
        title: text(step.changes.every(({ written }) => written !== undefined) ? 'content.step.write' : 'content.step.edit'),
        summary: step.changes.map(({ path }) => baseName(path)).join(', '),
        badge: h(Counts, { files: totalChanges(step.changes) }),
        startsOpen: step.changes.every(({ lines }) => lines.length <= 200),
        inside: () => step.changes.map((change, key) => h(Change, { key, change, id: `${id} ${key}` })),
      }
    case 'shell':
      return {
        icon: Terminal,
        title: text('content.step.shell'),
        summary: firstLine(step.command),
        inside: () => h(Code, { code: step.command, language: 'bash', id, wrapped: true }),
      }
    case 'read':
      return { icon: FileText, title: text('content.step.read'), summary: step.paths.map(baseName).join(', '), inside: fields }
    case 'plan':
      return {
        icon: ListChecks,
        title: text('content.step.plan'),
        summary: step.items.length > 0 ? `${step.items.filter(({ state }) => state === 'done').length}/${step.items.length}` : '',
        startsOpen: true,
        inside: () =>
          h(Fragment, null, step.note && h(Markdown, { text: step.note, id }), step.items.length > 0 && checklist(step.items)),
      }
    case 'agent':
      return {
        icon: Bot,
        title: text('content.step.agent'),
        summary: step.task ?? firstLine(step.prompt),
        inside: () => h('div', { className: 'v-prompt' }, h(Markdown, { text: step.prompt, id })),
      }
    default:
      return { icon: step.kind === 'search' ? Search : Wrench, title: name, summary: summaryOf(inputOf(unit)), inside: fields }
  }
}

/** A call, with its sub-agent's steps and its result inside if those are given. */
export function ToolCall({
  unit,
  result,
  steps,
}: {
  unit: Identified
  result?: Identified | undefined
  steps?: ReactNode
}): ReactNode {
  const text = useText()
  const look = lookOf(unit, stepOf(unit), text)
  const { kind } = stepOf(unit)
  const taken = stepsIn(result ? [unit, result] : [unit])
  const failed = (result ?? unit).error || taken.some(({ step, state }) => step.kind === kind && state === 'failed')
  const inputs = (): ReactNode =>
    taken.map(({ step }, key) =>
      h(Fragment, { key }, lookOf(key ? { ...unit, id: `${unit.id} step ${key}` } : unit, step, text).inside()),
    )
  function output(): ReactNode {
    const printed = taken[0]?.output
    if (!result) return printed && h(Value, { value: printed, id: `${unit.id} output`, name: text('content.tool.output') })
    if (kind === 'agent' && !failed) return h(Markdown, { text: result.text, id: result.id })
    // These tools only confirm what their call shows.
    return (failed || taken.length > 1 || (kind !== 'edit' && kind !== 'plan')) && h(Output, { unit: result })
  }
  return h(Fold, {
    ...look,
    ...(failed && { icon: CircleAlert, title: text('content.tool.error', { name: look.title }), badge: null, startsOpen: false }),
    id: unit.id,
    failed,
    inside: () => h(Fragment, null, inputs(), steps, output()),
  })
}

function Output({ unit: { id, text: value, data } }: { unit: Identified }): ReactNode {
  const text = useText()
  return h(
    Fragment,
    null,
    value && h(Value, { value: withoutTerminalCodes(value), id, name: text('content.tool.output') }),
    data !== undefined && h(Value, { value: data, id: `${id} data`, name: text('content.tool.data') }),
    !value && data === undefined && h('p', null, text('content.tool.nothing')),
  )
}

export function ToolResult({ unit }: { unit: Identified }): ReactNode {
  const text = useText()
  return h(Fold, {
    id: unit.id,
    icon: unit.error ? CircleAlert : CornerDownRight,
    title: text(unit.error ? 'content.tool.error' : 'content.tool.result', { name: unit.name ?? '' }).trim(),
    summary: firstLine(withoutTerminalCodes(unit.text)) ?? summaryOf(unit.data),
    failed: unit.error,
    inside: () => h(Output, { unit }),
  })
}

/** One line for a run of calls, such as "Read 4 files, edited 2 files, ran tests". */
export function runSummary(units: readonly ToolUnit[], intl: IntlShape): string {
  const phrases = Object.entries(tallyOf(units))
    .filter(([, count]) => count > 0)
    .map(([key, count]) => intl.formatMessage({ id: `content.run.${key}` }, { count }))
  const line = phrases.join(intl.formatMessage({ id: 'content.separator' }))
  return line.charAt(0).toLocaleUpperCase(intl.locale) + line.slice(1)
}

/** Such as "Failed: npm test", for the line of a folded run. Undefined if no command failed. */
export function failureSummary(units: readonly ToolUnit[], intl: IntlShape): string | undefined {
  const commands = [...new Set(failedCommands(units).flatMap((command) => firstLine(command) ?? []))]
  const name = commands.join(intl.formatMessage({ id: 'content.separator' }))
  return name ? intl.formatMessage({ id: 'content.tool.error' }, { name }) : undefined
}

/** A run of calls, folded into one line. */
export function ToolRun({
  id,
  units,
  ...fold
}: { id: string; units: readonly ToolUnit[] } & Pick<Look, 'inside' | 'startsOpen'>): ReactNode {
  const intl = useIntl()
  return h(Fold, { id: `${id} run`, title: runSummary(units, intl), summary: failureSummary(units, intl), ...fold })
}
