/** `vivim circle post-anonymously`, and the commands that read and delete such posts. */
import { anonymousText, MAX_ANONYMOUS_LENGTH } from '../../../contract/api/social/anonymous-posts.ts'
import { VivimError } from '../../../contract/errors.ts'
import { type Command, command } from '../../cli/arguments.ts'
import { pipedText } from '../../cli/piped.ts'
import { findCircle, indented, pageLines, pageOptions, printResult, readPages } from '../../cli/social.ts'

const badText = `An anonymous post has 1 to ${MAX_ANONYMOUS_LENGTH} characters.`

export const anonymousPostCommands: readonly Command[] = [
  command({
    name: 'circle post-anonymously',
    summary: 'posts as “a member of this circle”',
    words: 'CIRCLE TEXT',
    least: 2,
    options: {},
    examples: [
      ['circle post-anonymously Team "Our meetings are too long"', 'goes through Tor or your relay'],
      ['circle post-anonymously Team - < feedback.txt', 'keeps the text out of your shell history'],
    ],
    more: 'Timing, writing style and a small circle can still identify you. You cannot edit or delete the post.',
    async run({ words: [name = '', given = ''], context }) {
      const text = given === '-' ? await pipedText(context.terminal.streams.input, badText) : given
      if (!anonymousText.safeParse(text).success) throw new VivimError('bad-request', badText)
      return await printResult(
        context,
        async (node, signal) =>
          node.call('anonymous-posts.create', { circle: await findCircle(node, name, signal), text }, signal),
        ({ id }) => id,
      )
    },
  }),
  command({
    name: 'circle anonymous-posts',
    summary: 'lists a circle’s anonymous posts',
    words: 'CIRCLE',
    least: 1,
    options: pageOptions,
    examples: [['circle anonymous-posts Team', 'newest first']],
    run: ({ words: [name = ''], values, context }) =>
      printResult(
        context,
        async (node, signal) => {
          const circle = await findCircle(node, name, signal)
          return readPages(values, (page) => node.call('anonymous-posts.list', { circle, ...page }, signal))
        },
        pageLines('No anonymous posts yet.', ({ id, text, published }) => [
          `${id}  A member of this circle  ${new Date(published).toISOString()}`,
          ...indented(text),
        ]),
      ),
  }),
  command({
    name: 'circle delete-anonymous',
    summary: 'deletes an anonymous post from a circle that you own',
    words: 'CIRCLE ID',
    least: 2,
    options: {},
    examples: [['circle delete-anonymous Team ID', 'for every member']],
    run: ({ words: [name = '', post = ''], context }) =>
      printResult(
        context,
        async (node, signal) =>
          node.call('anonymous-posts.delete', { circle: await findCircle(node, name, signal), post }, signal),
        () => 'Deleted.',
      ),
  }),
]
