/** `vivim consent`. */

import type { ConsentAnswer } from '../../../contract/social/policy.ts'
import { textOf } from '../../../contract/social/post.ts'
import { type Command, command } from '../../cli/arguments.ts'
import { oneLine } from '../../cli/format.ts'
import { indented, nameOf, pageLines, pageOptions, printResult, readPages } from '../../cli/social.ts'

const answerCommand = (verb: string, answer: ConsentAnswer, summary: string): Command =>
  command({
    name: `consent ${verb}`,
    summary,
    words: 'ID',
    least: 1,
    options: {},
    examples: [[`consent ${verb} ID`, 'with an id from “vivim consent list”']],
    run: ({ words: [share = ''], context }) =>
      printResult(
        context,
        (node, signal) => node.call('consents.answer', { share, answer }, signal),
        () => 'Done.',
      ),
  })

export const consentCommands: readonly Command[] = [
  command({
    name: 'consent list',
    summary: 'lists shares that ask for your consent',
    options: pageOptions,
    examples: [['consent list', 'with their text']],
    run: ({ values, context }) =>
      printResult(
        context,
        (node, signal) => readPages(values, (page) => node.call('consents.list', page, signal)),
        pageLines('No requests.', ({ id, author, answer, audience, content, highlight, truncated }) => [
          `${id}  ${nameOf(author)}  ${audience.public ? 'public' : audience.link ? 'link' : 'private'}  ${answer ?? 'not answered'}`,
          ...(highlight ? [`  Highlight: ${oneLine(highlight.text)}`] : []),
          ...indented(textOf(content)),
          ...(truncated ? ['This is an excerpt. Read all of it under Notifications in the app.'] : []),
        ]),
      ),
  }),
  answerCommand('give', 'granted', 'consents to a share'),
  answerCommand('object', 'objected', 'objects to a share'),
  answerCommand('withdraw', 'withdrawn', 'withdraws your consent'),
]
