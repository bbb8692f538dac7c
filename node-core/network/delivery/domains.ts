/** The node's domain block and allow lists. */

import type { ContextWith } from '../../base/feature.ts'
import type { delivery } from '../../contract/api/social/delivery.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { csvOptions, headerCandidates } from '../../util/csv.ts'
import { fromText, toText } from './wire/encoding.ts'

interface DomainRule {
  domain: string
  rule: 'block' | 'allow'
  comment: string
}
export interface Domains {
  /** The most specific rule decides. Without one, a host is allowed unless there is an allow list. */
  allows(host: string): boolean
  allowListOnly(): boolean
  /** Reads the rules again. */
  load(): Promise<void>
  handlers: Handlers<Pick<typeof delivery, `domains.${'list' | 'set' | 'remove' | 'import'}`>>
}

const MAX_RULES = 50_000

/** Lower case, in Punycode, and without a port or final dots. */
const hostnameOf = (host: string): string => URL.parse(`https://${host}`)?.hostname.split('.').filter(Boolean).join('.') ?? ''

function parseDomain(text: string): string | undefined {
  const name = /[\s/@?#\\]/.test(text) ? '' : hostnameOf(text.replace(/^\*\./, ''))
  return /^([a-z0-9_.-]{1,253}|\[[0-9a-f:]+\])$/.test(name) ? name : undefined
}
function requireDomain(text: string): string {
  const domain = parseDomain(text)
  if (!domain) throw new VivimError('bad-request', 'Expected a domain name, like example.org.')
  return domain
}

const columnName = (cell: string): string => cell.replace(/["#]/g, '').trim().toLowerCase().replace(/[ -]/g, '_')
const isHeader = (row: readonly string[]): boolean => row.some((cell) => columnName(cell) === 'domain')

/** The delimiter that splits the header, or else the first domain's row, into the most fields. */
function delimiterOf(csv: string): string {
  const rows = headerCandidates(csv.slice(0, 65_536).replace(/^\ufeff/, ''))
  const headers = rows.filter(({ names }) => isHeader(names))
  const usable = headers.length > 0 ? headers : rows.filter(({ names }) => parseDomain(columnName(names[0] ?? ''))?.includes('.'))
  return usable.toSorted((a, b) => b.names.length - a.names.length)[0]?.delimiter ?? ','
}

/**
 * Reads Mastodon's admin export (with a `#domain` header) or its user export (one domain per line). Rows above the header are
 * titles. A row blocks only if nothing in it names a milder severity.
 */
async function parseCsv(csv: string, rule: DomainRule['rule']): Promise<{ rules: DomainRule[]; skipped: number }> {
  const { parse } = await import('csv-parse/sync')
  let rows: string[][]
  try {
    rows = parse(csv, csvOptions(delimiterOf(csv), csv.length + 1))
  } catch (cause) {
    throw new VivimError('bad-request', 'The file is not valid CSV. Nothing was imported.', { cause })
  }
  const header = rows.findIndex(isHeader)
  const columns = rows[header]?.map(columnName) ?? ['domain']
  const entries = rows
    .slice(header + 1)
    .filter((row) => !isHeader(row) && row.some((cell) => cell.trim() !== '') && !/^sep=/i.test(row[0] ?? ''))
  const listed = entries.flatMap((row) => {
    const cell = (name: string): string => row[columns.indexOf(name)]?.trim() ?? ''
    const domain = parseDomain(cell('domain'))
    const suspends = columns.includes('severity')
      ? ['', 'suspend'].includes(cell('severity').toLowerCase())
      : !row.some((value) => /^(?:silence|limit|noop)$/i.test(value.trim()))
    return domain?.includes('.') ? [{ domain, suspends, comment: cell('public_comment').slice(0, 500) }] : []
  })
  if (header < 0 && listed.length === 0)
    throw new VivimError('bad-request', 'The file has no “#domain” column and no domain names. Nothing was imported.')
  const rules = listed
    .filter(({ suspends }) => suspends || rule === 'allow')
    .map(({ domain, comment }) => ({ domain, rule, comment }))
  return { rules, skipped: entries.length - rules.length }
}

export async function createDomains({ reader, writer }: ContextWith<'reader' | 'writer'>): Promise<Domains> {
  let rules = new Map<string, DomainRule['rule']>()
  let allowListOnly = false
  async function load(): Promise<void> {
    const rows = await reader.all<DomainRule>('SELECT domain, rule FROM domain_rule')
    rules = new Map(rows.map(({ domain, rule }) => [domain, rule]))
    allowListOnly = rows.some(({ rule }) => rule === 'allow')
  }
  async function save(added: readonly DomainRule[]): Promise<void> {
    if (rules.size + added.filter(({ domain }) => !rules.has(domain)).length > MAX_RULES)
      throw new VivimError('too-large', `A node can have ${MAX_RULES} domain rules.`)
    const sql = `INSERT INTO domain_rule (domain, rule, comment) VALUES (?, ?, ?)
      ON CONFLICT (domain) DO UPDATE SET rule = excluded.rule, comment = excluded.comment`
    await writer.execute(added.map(({ domain, rule, comment }) => ({ sql, parameters: [domain, rule, comment] })))
    await load()
  }
  await load()

  return {
    load,
    allowListOnly: () => allowListOnly,
    allows(host) {
      if (rules.size === 0) return true
      for (const labels = hostnameOf(host).split('.').slice(-127); labels.length > 0; labels.shift()) {
        const rule = rules.get(labels.join('.'))
        if (rule) return rule === 'allow'
      }
      return !allowListOnly
    },
    handlers: {
      async 'domains.list'({ cursor, limit }) {
        const rows = await reader.all<DomainRule>(
          'SELECT domain, rule, comment FROM domain_rule WHERE domain > ? ORDER BY domain LIMIT ?',
          [fromText(cursor ?? '').toString(), limit + 1],
        )
        const last = rows.length > limit ? rows[limit - 1] : undefined
        return { items: rows.slice(0, limit), next: last ? (toText(Buffer.from(last.domain)) as Cursor) : null, allowListOnly }
      },
      async 'domains.set'(input) {
        const rule = { ...input, domain: requireDomain(input.domain) }
        await save([rule])
        return rule
      },
      async 'domains.remove'(input) {
        const domain = requireDomain(input.domain)
        await load()
        if (!rules.has(domain)) throw new VivimError('not-found', 'There is no rule for that domain.')
        await writer.execute([{ sql: 'DELETE FROM domain_rule WHERE domain = ?', parameters: [domain] }])
        await load()
        return {}
      },
      async 'domains.import'({ csv, rule }) {
        const parsed = await parseCsv(csv, rule)
        await save(parsed.rules)
        return { imported: parsed.rules.length, skipped: parsed.skipped }
      },
    },
  }
}
