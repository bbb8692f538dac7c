/** An import's report as text. */
import type { ImportReport } from '../../../contract/api/library/imports.ts'
import { duration, escapeControls, number, oneLine, pluralize } from '../format.ts'
import type { Terminal } from '../terminal.ts'

/** Maximum number of unreadable conversations listed. The JSON report lists more. */
const shownUnreadable = 20

export function reportLines(report: ImportReport, look: Pick<Terminal, 'bold'>): string[] {
  const { conversations, messages, attachments, documents, warnings, complete } = report
  const { unreadable, unreadableTotal, deleted = 0, restored = 0 } = conversations
  const more = unreadableTotal - Math.min(unreadable.length, shownUnreadable)
  return [
    `${look.bold(oneLine(report.name))}: ${report.format ? `${report.format}, ` : ''}${stateOf(report)}, ${duration(report.seconds)}`,
    `  Conversations  ${listed([
      `${number(conversations.imported - restored)} new`,
      some(restored, 'deleted before and now back'),
      some(deleted, 'deleted before and left out'),
      some(conversations.updated, 'updated'),
      some(conversations.unchanged, 'already here'),
      some(unreadableTotal, 'unreadable'),
    ])}`,
    `  Messages       ${listed([
      `${number(messages.total)} in the export`,
      `${number(messages.added)} new`,
      some(messages.alreadyHad, 'already here'),
      some(messages.branches, 'on other branches'),
      some(messages.hidden, 'hidden by the provider'),
      some(messages.unknownTypes, 'parts of unknown type (kept unchanged)'),
    ])}`,
    // Attachments are not counted for an incomplete import.
    ...(complete
      ? [`  Attachments    ${listed([`${number(attachments.stored)} stored`, some(attachments.missing, 'not in the export')])}`]
      : []),
    ...(documents > 0
      ? [`  Documents      ${pluralize(documents, 'project, memory or similar item', 'projects, memories and similar items')}`]
      : []),
    ...(deleted > 0 ? ['  To bring the deleted ones back, run “vivim import --restore-deleted FILE”.'] : []),
    ...warnings.map(({ ref, reason }) => `  Note: ${oneLine(ref === '' ? reason : `${ref}: ${reason}`)}`),
    ...(warnings.some(({ code }) => code === 'labels-unknown') ? ['  “vivim import - --me LABEL” splits it.'] : []),
    ...(report.notUnderstood
      ? [`  “vivim imports report ${report.id} --shape” describes what was not understood, for a bug report.`]
      : []),
    ...(report.outdatedShares
      ? ['  These shares hold text that is no longer a prompt or an answer. Update or revoke them:']
      : []),
    ...(report.outdatedShares ?? []).map(({ id, title = '' }) => `    ${id}  ${oneLine(title)}`),
    ...(unreadableTotal > 0 ? ['  Could not be read:'] : []),
    ...unreadable.slice(0, shownUnreadable).map(({ ref, reason }) => `    ${escapeControls(ref)}: ${oneLine(reason)}`),
    ...(more > 0 ? [`    … and ${number(more)} more; --json lists the first 1,000.`] : []),
    ...(report.error
      ? [
          `  ${[report.error.title, report.error.detail]
            .filter(Boolean)
            .map((text) => oneLine(text ?? ''))
            .join(' ')}`,
        ]
      : []),
    ...questionLines(report.error?.choices),
  ]
}

/** The flags that answer the question about a text's speakers, each with an example of what it would mean. */
function questionLines(choices: NonNullable<ImportReport['error']>['choices']): string[] {
  if (!choices) return []
  const quoted = (label: string): string => `'${oneLine(label).replaceAll("'", "'\\''")}'`
  const lines = choices.flatMap(({ speakers, turns }) =>
    speakers.map(({ label, example }, at) => {
      const flags = `--me ${quoted(label)} --assistant ${quoted(speakers[1 - at]?.label ?? '')}`
      return `    ${flags}  ${pluralize(turns, 'message')}; you wrote “${oneLine(example)}”`
    }),
  )
  return [`  Run the command again with${lines.length > 0 ? ' one of' : ''}:`, ...lines, '    --document  keeps the text whole']
}

export const shapeLines = ({ notUnderstood }: ImportReport): string[] =>
  notUnderstood?.map(({ source, count, shape }) => escapeControls(`${source}, ${pluralize(count, 'record')}: ${shape}`)) ?? [
    'The import found no unknown records or tables.',
  ]

const some = (value: number, what: string): string | undefined => (value > 0 ? `${number(value)} ${what}` : undefined)
const listed = (parts: readonly (string | undefined)[]): string => parts.filter(Boolean).join(', ')
const stateOf = ({ state, conversations }: ImportReport): string =>
  state === 'undone'
    ? 'undone: hidden, erased after 30 days'
    : state === 'done' && conversations.unreadableTotal > 0
      ? 'partly done'
      : state
