/** Lists the collections, the caches and the schema that a checkout defines. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { migrations } from '../../node-core/app/migrations.ts'

/** Caches are made inside features, so the definitions are read as text. */
const definition = /(?<!function )\b(defineCollection|createCache|createSharedCache)(?:<[^\n]*>)?\(\s*(?:[\w.]+,\s*)?\{/g

/** These define nothing of their own: a read-only view of `sharing.share`, and the cache beside each collection of invitations. */
const borrowers = ['library/imports/intake/unit-references.ts', 'social/circles/offers.ts']

/** For the tables whose migration was released without a comment, and so cannot get one. */
const tableComments: Readonly<Record<string, string>> = {
  acknowledged: 'When each device last reported that it was fully synced.',
  cached_group: 'The groups by which the items in `cached` are listed.',
  cached_text: 'The items in `cached` that are in the search index.',
  cached_vector: 'The vectors of cached posts, for searching by meaning.',
  conversation_outdated: 'The conversations that an earlier release read, and that are still to be repaired.',
  domain_rule: 'The operator’s rules for other servers, by domain.',
  former_device: 'This store’s device keys from before a recovery, each with its last event at that time.',
  other_node: 'The nodes that this one syncs with.',
  record_vector: 'The vectors of the posts in `record`, for searching by meaning.',
  removed_account: 'The numbers of deleted accounts, which are never used again.',
  session: 'Who is signed in, by a link or as a paired device.',
  undone_import: 'The imports that were undone, and when.',
  watched_folder: 'The folders whose files are imported when they change.',
}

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
        const isTable = sql.startsWith('CREATE TABLE')
        const above = tableComments[name] ? `-- ${tableComments[name]}\n` : commentsAbove(`CREATE [A-Z ]+ ${name}\\b`)
        const comments = above + commentsAbove(`ALTER TABLE ${name} ADD COLUMN (\\w+)`)
        if (isTable && !comments) throw new Error(`Write an SQL comment above the table ${name}.`)
        return `${isTable ? '\n' : ''}${comments}${sql};`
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
