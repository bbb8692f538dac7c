/** `vivim domain`: the node's block and allow lists. */
import { readFile, stat } from 'node:fs/promises'
import { VivimError } from '../../../contract/errors.ts'
import { type Command, command } from '../../cli/arguments.ts'
import { number, oneLine, pluralize } from '../../cli/format.ts'
import { collectPages } from '../../cli/pagination.ts'
import { validators } from '../../cli/values/validators.ts'

const ALLOW_LIST_NOTE = 'While any domain is allowed, all others are refused, and so are people without a domain.'

const list = command({
  name: 'domain list',
  summary: 'lists blocked and allowed domains',
  examples: [['domain list', '']],
  async run({ context: { terminal, signal, connect } }) {
    await using node = await connect()
    const all = await collectPages(Number.POSITIVE_INFINITY, (page) => node.call('domains.list', page, signal))
    if (terminal.json) terminal.printJson(all)
    else if (all.items.length === 0) terminal.say('No domain is blocked.')
    else for (const { rule, domain, comment } of all.items) terminal.print(`${rule}  ${domain}  ${oneLine(comment)}`.trimEnd())
    return 0
  },
})

const set = (rule: 'block' | 'allow'): Command =>
  command({
    name: `domain ${rule}`,
    summary: rule === 'block' ? 'blocks a domain and its subdomains' : 'allows a domain, and refuses all that are not allowed',
    words: 'DOMAIN',
    least: 1,
    options: { comment: { type: 'string', value: 'TEXT', takes: validators.name, summary: 'a note for yourself' } },
    examples: [[`domain ${rule} example.org`, '']],
    async run({ values: { comment }, words: [domain = ''], context: { terminal, signal, connect } }) {
      await using node = await connect()
      const result = await node.call('domains.set', { domain, rule, comment }, signal)
      terminal.report(result, rule === 'block' ? `Blocked ${result.domain}.` : `Allowed ${result.domain}. ${ALLOW_LIST_NOTE}`)
      return 0
    },
  })

const remove = command({
  name: 'domain remove',
  summary: 'removes the rule for a domain',
  words: 'DOMAIN',
  least: 1,
  examples: [['domain remove example.org', '']],
  async run({ words: [domain = ''], context: { terminal, signal, connect } }) {
    await using node = await connect()
    const result = await node.call('domains.remove', { domain }, signal)
    terminal.report(result, 'Removed.')
    return 0
  },
})

const importList = command({
  name: 'domain import',
  summary: 'imports a Mastodon domain list (CSV)',
  words: 'FILE',
  least: 1,
  options: { allow: { type: 'boolean', summary: 'reads the file as an allow list' } },
  examples: [['domain import domain_blocks.csv', 'blocks the suspended domains']],
  more: `Obfuscated names and severities other than “suspend” are skipped. ${ALLOW_LIST_NOTE}`,
  async run({ values, words: [file = ''], context: { terminal, signal, connect } }) {
    const found = await stat(file).catch(() => undefined)
    if (!found?.isFile()) throw new VivimError('not-found', `No file: ${file}`)
    if (found.size > 1_000_000) throw new VivimError('too-large', 'Split the list into files of at most 1 MB.')
    const { decodeSource } = await import('../../../library/imports/reading/encoding.ts')
    const { memoryFile } = await import('../../../library/imports/reading/export-file.ts')
    const { files } = await decodeSource({ name: file, files: [memoryFile(file, await readFile(file))] }, signal)
    const csv = new TextDecoder().decode(await files[0]?.bytes(Infinity, signal))
    await using node = await connect()
    const result = await node.call('domains.import', { csv, rule: values.allow ? 'allow' : 'block' }, signal)
    if (terminal.json) terminal.printJson(result)
    else terminal.print(`Imported ${pluralize(result.imported, 'domain')}, skipped ${number(result.skipped)}.`)
    return 0
  },
})

export const domainCommands = [list, set('block'), set('allow'), remove, importList]
