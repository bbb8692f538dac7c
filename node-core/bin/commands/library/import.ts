/** `vivim import`: imports files or a folder as one export, or a share link. `-` reads standard input. */

import { existsSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { resolve } from 'node:path'
import { Readable } from 'node:stream'
import { VivimError } from '../../../contract/errors.ts'
import type { ImportId } from '../../../contract/ids.ts'
import { answerIn } from '../../../contract/library/speakers.ts'
import { linkIn } from '../../../library/capture/share-links.ts'
import { command } from '../../cli/arguments.ts'
import { readInput } from '../../cli/imports/input.ts'
import { offerPrivate, sayWhatIsClosed } from '../../cli/imports/offer-private.ts'
import { trackImport } from '../../cli/imports/progress.ts'
import { textThat, validators } from '../../cli/values/validators.ts'

export const importCommand = command({
  name: 'import',
  summary: 'imports an export of any AI service, or a share link; the format is detected',
  words: 'FILE…',
  least: 0,
  most: 1000,
  options: {
    'name': { type: 'string', value: 'NAME', takes: validators.name, summary: 'the file name, when reading standard input' },
    'me': {
      type: 'string',
      value: 'LABEL',
      takes: validators.name,
      summary: 'the label of your turns, if the speakers of a text are unclear',
    },
    'assistant': { type: 'string', value: 'LABEL', takes: validators.name, summary: 'with --me: the label of the answers' },
    'document': { type: 'boolean', summary: 'keeps a text whole, without speakers' },
    'private': { type: 'boolean', summary: 'makes it private before any assistant can read it' },
    'restore-deleted': { type: 'boolean', summary: 'brings back the conversations that you have deleted, with their notes' },
    'keep-deleted': { type: 'boolean', summary: 'leaves them out, which is the default' },
    'yes': { type: 'boolean', summary: 'does not ask whether to make it private' },
    'to': {
      type: 'string',
      value: 'URL',
      takes: textThat('an address, like https://vivim.example.org', (text) => URL.canParse(text)),
      summary: 'sends it to the node at this address; needs no store or passphrase here',
    },
    'token-file': {
      type: 'string',
      value: 'FILE',
      takes: validators.file,
      summary: 'with --to: holds a token with the upload scope',
    },
    'authority': {
      type: 'string',
      value: 'SHA256',
      takes: validators.fingerprint,
      summary: 'with --to: the fingerprint of that node’s own certificate authority',
    },
    'hook': { type: 'boolean', summary: 'with --to: sends the session that an agent’s hook names on standard input' },
  },
  examples: [
    ['import ~/Downloads/export.zip', 'an export as it was downloaded'],
    ['import claude-1.zip claude-2.zip', 'an export in parts'],
    ['import ~/.claude/projects', 'a folder of session files'],
    ['import https://chatgpt.com/share/ID', 'a public share link'],
    ['import - < copied.txt', 'copied text, or a link'],
    ['import chat.txt --me Ada', 'a text in which “Ada:” starts your turns'],
    ['import notes.md --document', 'a text without speakers'],
    ['import --json export.zip', 'the report as JSON'],
    ['import - --name conversations.json < conversations.json', 'from a pipe'],
    ['import --to https://vivim.example.org --token-file token session.jsonl', 'to another node'],
  ],
  more:
    'Reimporting adds only new content. Ctrl-C cancels; “vivim imports resume ID” resumes.\n' +
    'Exit code 3: done, but some files or conversations could not be read; the report names them.',
  async run({ values, words, context }) {
    const { terminal, signal } = context
    const { to: address, 'token-file': tokenFile, authority, hook } = values
    if (hook === words.length > 0)
      throw new VivimError('bad-request', hook ? '--hook takes no files.' : 'Give a file, a folder, a link or “-”.')
    if (address === undefined ? (tokenFile ?? authority) !== undefined || hook : tokenFile === undefined)
      throw new VivimError('bad-request', 'To send to another node, give both --to and --token-file.')
    if (address !== undefined && (values.private || values['restore-deleted']))
      throw new VivimError(
        'bad-request',
        'With --to, only the node’s owner can make a conversation private or bring a deleted one back.',
      )
    const piped = words[0] === '-'
    if (words.includes('-') && words.length > 1)
      throw new VivimError('bad-request', '“-” (standard input) cannot be combined with other files.')
    if (values['restore-deleted'] && values['keep-deleted'])
      throw new VivimError('bad-request', 'Give either --restore-deleted or --keep-deleted.')
    const answer = answerIn(values)
    const isLink = words.length === 1 && isAddress(words[0] ?? '')
    const paths = words.map((path) => resolve(path))
    if (!piped && !isLink) await Promise.all(paths.map(assertExists))
    if (address !== undefined && tokenFile !== undefined) {
      const what = hook ? 'hook' : piped ? 'input' : isLink ? { link: words[0] ?? '' } : { paths }
      const { sendToNode } = await import('../../cli/imports/send.ts')
      return await sendToNode(context, { address, tokenFile, authority, what, name: values.name, answer })
    }
    const input = isLink
      ? { pasted: true, bytes: Readable.from([Buffer.from(words[0] ?? '')]) }
      : piped
        ? await readInput(terminal.streams.input, values.name)
        : undefined
    await using node = await context.connect()
    const mayAsk = !piped && !values.yes && !terminal.json
    const isPrivate = values.private || (await offerPrivate(context, node, mayAsk))
    const choices = { ...answer, ...(isPrivate && { private: true }), ...(values['restore-deleted'] && { keepDeleted: false }) }
    async function start(): Promise<ImportId> {
      if (!input) return (await node.call('imports.open', { paths, ...choices }, signal)).id
      if (input.pasted || (answer && values.name === undefined))
        return (await node.upload('captures.paste', choices, input.bytes, signal)).import
      return (await node.upload('imports.upload', { name: values.name ?? 'export', ...choices }, input.bytes, signal)).id
    }
    const code = await trackImport(context, node, await start())
    if (code !== 1 && !terminal.json) await sayWhatIsClosed(context, node)
    return code
  },
})

/** A share link may lack its scheme, unless a file has that name. */
const isAddress = (word: string): boolean => /^https?:\/\//.test(word) || (linkIn(word) !== undefined && !existsSync(word))

async function assertExists(path: string): Promise<void> {
  try {
    await stat(path)
  } catch (cause) {
    throw new VivimError('not-found', `No file or folder: ${path}`, { cause })
  }
}
