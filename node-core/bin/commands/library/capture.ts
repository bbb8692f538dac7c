/** `vivim capture`: saves a text snippet to the library. */
import { MAX_SNIPPET_LENGTH, MAX_SNIPPET_TAGS } from '../../../contract/api/library/snippets.ts'
import { VivimError } from '../../../contract/errors.ts'
import { command } from '../../cli/arguments.ts'
import { number } from '../../cli/format.ts'
import { pipedText } from '../../cli/piped.ts'
import { validators } from '../../cli/values/validators.ts'
import { knownFolder } from '../../cli/working-folder.ts'

const badText = `“vivim capture” takes a text of 1 to ${number(MAX_SNIPPET_LENGTH)} characters.`

export const captureCommand = command({
  name: 'capture',
  summary: 'saves a text snippet to the library',
  words: 'TEXT…',
  least: 1,
  most: 10_000,
  options: {
    title: { type: 'string', value: 'TITLE', takes: validators.name, summary: 'the title (default: the first words)' },
    tag: { type: 'string', multiple: true, most: MAX_SNIPPET_TAGS, value: 'TAG', takes: validators.tag, summary: 'adds a tag' },
  },
  examples: [
    ['capture "rye needs more water" --tag bread', 'found by “vivim search” at once'],
    ['capture - < thoughts.md', 'from a pipe'],
  ],
  async run({ values, words, context: { terminal, signal, connect } }) {
    const text = words.length === 1 && words[0] === '-' ? await pipedText(terminal.streams.input, badText) : words.join(' ')
    if (text.trim() === '' || text.length > MAX_SNIPPET_LENGTH) throw new VivimError('bad-request', badText)
    await using node = await connect()
    const kept = await node.call(
      'library.capture',
      { text, title: values.title, tags: [...values.tag], folder: knownFolder() },
      signal,
    )
    if (terminal.json) terminal.printJson(kept)
    else terminal.print(kept.id)
    return 0
  },
})
