/** Decides from a statement's text whether Citus can send it to one worker. `tests/cluster/citus-schema.test.ts` asks Citus itself. */
import { UNKNOWN } from './source-statements.ts'

export interface Placement {
  readonly distributed: readonly string[]
  readonly coordinator: readonly string[]
}

/**
 * Splits a statement into its queries, each without its subqueries and without conditions that are one of several alternatives.
 * An EXISTS that every row must meet stays in its query, because PostgreSQL turns it into a join.
 */
function queriesOf(sql: string): string[] {
  const queries: string[] = []
  let rest = `(${sql.replaceAll(/'[^']*'/g, "''").replaceAll('CAST(account AS BIGINT)', 'account')})`
  for (let before = ''; before !== rest;) {
    before = rest
    rest = rest.replaceAll(/(AND (?:NOT )?EXISTS )?\(([^()]*)\)/g, (_, exists: string | undefined, inner: string) => {
      if (exists || !/^ ?(SELECT|INSERT|UPDATE|DELETE|WITH)\b/.test(inner))
        return `[${/ OR /.test(inner) ? inner.replaceAll(/ OR |account =/g, ' ') : inner}]`
      queries.push(...inner.replace(/ ON CONFLICT.*/, '').split(/ (?:UNION|EXCEPT|INTERSECT) /))
      return '[subquery]'
    })
  }
  return queries
}

const tablesOf = (query: string) =>
  [...query.matchAll(/\b(FROM|JOIN|UPDATE|INTO) ((?:[a-z_§]+(?: (?:AS )?[a-z]\w*)?(?:, )?)+)/g)].flatMap(([, verb, list = '']) =>
    list.split(', ').map((item) => ({ verb, name: item.split(' ')[0] ?? '', alias: item.split(' ').at(-1) ?? '' })),
  )

/** The aliases whose account equals a parameter, directly or through a join. A bare `account` is that of the table before it. */
function boundIn(query: string): Set<string> {
  if (/ WHERE .* OR /.test(query)) return new Set()
  const bound = new Set(
    [...query.matchAll(/(?:(\w+)\.)?\baccount = \?/g)].map(
      ({ 1: alias, index }) => alias ?? tablesOf(query.slice(0, index)).at(-1)?.alias ?? '',
    ),
  )
  const joins = [...query.matchAll(/(\w+)\.account = (\w+)\.account/g)]
  for (const _ of joins)
    for (const [, left = '', right = ''] of joins) if (bound.has(left) || bound.has(right)) bound.add(left).add(right)
  return bound
}

/** Why the statement needs more than one server, or undefined. A table whose name is unknown counts as an account's. */
export function routingFault(sql: string, { distributed, coordinator }: Placement): string | undefined {
  const queries = queriesOf(sql)
  const isDistributed = ({ name }: { name: string }): boolean => name.includes(UNKNOWN) || distributed.includes(name)
  const tables = queries.flatMap(tablesOf)
  if (!tables.some(isDistributed)) return undefined
  const local = tables.find(({ name }) => coordinator.includes(name))
  if (local) return `joins ${local.name}, which is on the coordinator`
  for (const query of queries) {
    if (/ VALUES .*\[subquery\]/.test(query)) return 'has a subquery in VALUES'
    const bound = boundIn(query)
    for (const { verb, name, alias } of tablesOf(query).filter(isDistributed)) {
      const isNamed = verb === 'INTO' ? /INTO \S+ \[account\b/.test(query) : bound.has(alias)
      if (!isNamed) return `does not name the account of ${name}`
    }
  }
  return undefined
}
