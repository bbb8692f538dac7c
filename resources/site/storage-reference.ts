/** Lists the collections, the caches and the schema that a checkout defines. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { migrations } from '../../node-core/app/migrations.ts'

/** Caches are made inside features, so the definitions are read as text. */
const definition = /(?<!function )\b(defineCollection|createCache|createSharedCache)(?:<[^\n]*>)?\(\s*(?:[\w.]+,\s*)?\{/g

/** These define nothing of their own: a read-only view of `sharing.share`, and the cache beside each collection of invitations. */
const borrowers = ['library/imports/intake/unit-references.ts', 'social/circles/offers.ts']

/** The text of the object literal whose body starts at `start`, and that text without what is in further brackets. */
function objectAt(text: string, start: number): { body: string; top: string } {
  let [at, depth, top] = [start, 1, '']
  for (; depth > 0 && at < text.length; at++) {
    const character = text.charAt(at)
    depth += Number('{[('.includes(character)) - Number('}])'.includes(character))
    if (depth === 1) top += character
  }
  return { body: text.slice(start, at), top }
}

function definitionRows(checkout: string): Record<string, string[]> {
  const rows: Record<string, string[]> = { defineCollection: [], createCache: [], createSharedCache: [] }
  for (const file of globSync('node-core/**/*.ts', { cwd: checkout, exclude: ['**/*.test.ts'] })) {
    const path = file.replaceAll('\\', '/').replace('node-core/', '')
    if (borrowers.includes(path)) continue
    const text = readFileSync(join(checkout, file), 'utf8')
    for (const { 0: opening, 1: kind = '', index } of text.matchAll(definition)) {
      const { body, top } = objectAt(text, index + opening.length)
      const field = (name: string): string => new RegExp(`\\b${name}: ([^,\\n]*)`).exec(top)?.[1]?.trim() ?? ''
      const name = /^'(.*)'$/.exec(field('name'))?.[1]
      const source = /^'(.*)'$/.exec(field('source'))?.[1] ?? (body.includes('withoutText') ? 'copy, erased with it' : 'copy')
      const rule = /^(?:lastWriter|either|both|highest|byField)\b/.exec(field('merge'))?.[0] ?? 'its own'
      const merge = kind === 'defineCollection' ? [field('deletionWins') ? `${rule}; a deletion wins` : rule] : []
      rows[kind]?.push(
        `| ${[name ? `\`${name}\`` : `The value of \`${field('name')}\``, ...merge, source, `\`${path}\``].join(' | ')} |`,
      )
    }
  }
  return rows
}

/** SQLite keeps the comments inside a statement. Those above it, and above an added column, are taken from the migrations. */
function schema(): string {
  const all = migrations.flatMap((step) => ('sql' in step ? step.sql : [])).join('\n')
  const commentsAbove = (start: string): string =>
    [...all.matchAll(new RegExp(`((?:^--.*\\n)+)${start}`, 'gm'))]
      .map(([, comment = '', column]) => (column ? comment.replace('--', `-- ${column}:`) : comment))
      .join('')
  const db = new Database(':memory:')
  try {
    db.exec(all)
    const select = "SELECT name, sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY tbl_name, type <> 'table', name"
    return db
      .prepare<[], { name: string; sql: string }>(select)
      .all()
      .map(({ name, sql }) => {
        const comments = commentsAbove(`CREATE [A-Z ]+ ${name}\\b`) + commentsAbove(`ALTER TABLE ${name} ADD COLUMN (\\w+)`)
        return `${sql.startsWith('CREATE TABLE') ? '\n' : ''}${comments}${sql};`
      })
      .join('\n')
      .trim()
  } finally {
    db.close()
  }
}

export function storageReference(checkout: string): string {
  const {
    defineCollection: collections = [],
    createCache: others = [],
    createSharedCache: shared = [],
  } = definitionRows(checkout)
  const caches = (rows: string[]): string => ['| Name | Source | Defined in |', '| --- | --- | --- |', ...rows.sort()].join('\n')
  return [
    '## Collections',
    ['| Name | Merge rule | Source | Defined in |', '| --- | --- | --- | --- |', ...collections.sort()].join('\n'),
    '## Shared caches',
    caches(shared),
    '## Other caches',
    caches(others),
    `## Schema ${migrations.at(-1)?.version}`,
    `\`\`\`sql\n${schema()}\n\`\`\``,
  ].join('\n\n')
}
