/** `vivim circle report`, `reports`, `dismiss` and `remove-post`. */
import type { ModerationEntry } from '../../../contract/api/social/circle-moderation.ts'
import { MAX_REASON_LENGTH } from '../../../contract/api/social/reports.ts'
import { type Command, command } from '../../cli/arguments.ts'
import { oneLine } from '../../cli/format.ts'
import { findCircle, nameOf, pageLines, pageOptions, printResult, readPages } from '../../cli/social.ts'
import { textUpTo } from '../../cli/values/validators.ts'

const states: Record<ModerationEntry['state'], string> = {
  'open': 'open',
  'dismissed': 'dismissed',
  'post-removed': 'closed: removed',
  'member-removed': 'closed: its writer is no longer a member',
  'waiting': 'hidden until the owner confirms',
  'confirmed': 'confirmed',
  'refused': 'undone: the role did not allow it',
}

function entryLines(entry: ModerationEntry): string[] {
  const { id, from, about, post, reply, state, text } = entry
  const what = `${reply ? 'a reply' : 'a post'}${about ? ` by ${nameOf(about)}` : ''}`
  const details =
    entry.kind === 'removal'
      ? [entry.reason && `Reason: ${entry.reason}`, text && `You wrote: ${text}`]
      : [
          entry.comment && `Comment: ${entry.comment}`,
          text === undefined ? state === 'open' && `${reply ?? post}: you cannot see it.` : `${reply ?? post} says: ${text}`,
          entry.changed && 'It has changed since the report.',
        ]
  return [
    `${id}  ${nameOf(from)} ${entry.kind === 'report' ? 'reported' : 'removed'} ${what}  (${states[state]})`,
    ...details.flatMap((line) => (line ? `  ${oneLine(line)}` : [])),
  ]
}

export const circleModerationCommands: readonly Command[] = [
  command({
    name: 'circle report',
    summary: 'reports a post or a reply to those who outrank its writer',
    words: 'CIRCLE POST',
    least: 2,
    options: { comment: { type: 'string', value: 'TEXT', takes: textUpTo(2000), summary: 'what is wrong' } },
    examples: [['circle report Family POST --comment Insulting', 'its writer is not told']],
    run: ({ words: [name = '', id = ''], values, context }) =>
      printResult(
        context,
        async (node, signal) =>
          node.call('circle-moderation.report', { circle: await findCircle(node, name, signal), id, ...values }, signal),
        ({ recipients }) => `The report is queued for ${recipients.map(nameOf).join(', ')}.`,
      ),
  }),
  command({
    name: 'circle reports',
    summary: 'lists a circle’s reports and removals',
    words: 'CIRCLE',
    least: 1,
    options: pageOptions,
    examples: [['circle reports Family', 'open reports first']],
    run: ({ words: [name = ''], values, context }) =>
      printResult(
        context,
        async (node, signal) => {
          const circle = await findCircle(node, name, signal)
          return readPages(values, (page) => node.call('circle-moderation.list', { circle, ...page }, signal))
        },
        pageLines('No reports or removals.', entryLines),
      ),
  }),
  command({
    name: 'circle dismiss',
    summary: 'closes a report for all who got it',
    words: 'CIRCLE REPORT',
    least: 2,
    options: {},
    examples: [['circle dismiss Family REPORT', '“vivim circle reports” shows the ids']],
    run: ({ words: [name = '', report = ''], context }) =>
      printResult(
        context,
        async (node, signal) =>
          node.call('circle-moderation.dismiss', { circle: await findCircle(node, name, signal), report }, signal),
        () => 'Dismissed.',
      ),
  }),
  command({
    name: 'circle remove-post',
    summary: 'removes a post or a reply from a circle',
    words: 'CIRCLE POST',
    least: 2,
    options: {
      reason: {
        type: 'string',
        value: 'TEXT',
        takes: textUpTo(MAX_REASON_LENGTH),
        summary: 'shown to the writer and the moderators',
      },
    },
    examples: [['circle remove-post Family POST --reason Advertising', 'the writer keeps their text']],
    run({ words: [name = '', id = ''], values, context }) {
      let outdated: string[] = []
      return printResult(
        context,
        async (node, signal) => {
          const circle = await findCircle(node, name, signal)
          const removal = await node.call('circle-moderation.remove', { circle, id, ...values }, signal)
          const person = removal.about?.id
          if (person) outdated = (await node.call('circle-moderation.options', { circle, person }, signal)).outdated.map(nameOf)
          return removal
        },
        (removal) => [
          ...entryLines(removal),
          ...(outdated.length > 0
            ? [`These members must update VIVIM before they hear of removals: ${outdated.join(', ')}.`]
            : []),
        ],
      )
    },
  }),
]
