/** A small library with one of everything, and ways to damage copies of it on the disk. */
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import Database from 'better-sqlite3'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { MemoryKeychain } from '../../../node-core/adapters/keychain-memory/keychain.ts'
import { integrityErrors } from '../../../node-core/adapters/storage-sqlite/integrity.ts'
import { openReadOnly } from '../../../node-core/adapters/storage-sqlite/open.ts'
import { seededRandom } from '../clock.ts'
import { inlineWriter } from '../nodes/inline-writer.ts'
import { put, sessionText } from '../nodes/projects.ts'
import { type SocialNode, type SocialOptions, socialNode } from '../nodes/social-node.ts'
import { importFile } from '../social/sessions.ts'
import { contentOf } from './exported.ts'

export const PAGE = 8192
export const storeIn = (data: string): string => join(data, 'store.db')
export const blobFiles = (data: string): string[] => globSync('blobs/*/*/*', { cwd: data }).map((path) => join(data, path))

export function rowsIn<Row>(data: string, sql: string): Row[] {
  const db = new Database(storeIn(data))
  try {
    const statement = db.prepare<[], Row>(sql)
    if (statement.reader) return statement.all()
    statement.run()
    return []
  } finally {
    db.close()
  }
}

export function flipBit(path: string, at: number, bit = 0): void {
  const bytes = readFileSync(path)
  bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << bit), at)
  writeFileSync(path, bytes)
}

/** Flips a bit of the first value that `sql` selects. */
export function flipValue(data: string, sql: string): void {
  const [value] = Object.values(rowsIn<Record<string, Buffer>>(data, sql)[0] ?? {})
  const file = readFileSync(storeIn(data))
  if (!value || !file.includes(value.subarray(0, 30))) throw new Error(`No such value: ${sql}`)
  // A page that was split may keep an unused copy.
  for (let at = file.indexOf(value.subarray(0, 30)); at >= 0; at = file.indexOf(value.subarray(0, 30), at + 1))
    flipBit(storeIn(data), at + Math.min(25, value.length - 1))
}

export const chunkOfType = (type: string, order = 'ASC'): string =>
  `SELECT k.sealed FROM chunk k JOIN event e USING (account, position) WHERE e.type = '${type}' AND k.sealed IS NOT NULL ORDER BY k.id ${order}`
export const chunkOfRecord = (collection: string): string =>
  `SELECT k.sealed FROM chunk k JOIN record r ON r.chunk = k.id WHERE r.collection = '${collection}'`

export const zeroPage = (data: string, page: number): void =>
  writeFileSync(storeIn(data), readFileSync(storeIn(data)).fill(0, (page - 1) * PAGE, page * PAGE))
export const leavesOf = (data: string, name: string): number[] =>
  rowsIn<{ pageno: number }>(data, `SELECT pageno FROM dbstat WHERE name = '${name}' AND pagetype = 'leaf'`).map(
    ({ pageno }) => pageno,
  )

/** The state in which a rebuild by 0.6.0 stopped: the tables are cleared, and nothing is listed as damaged. */
export function clearAsFailedRebuild(data: string, projection: string, tables: readonly string[]): void {
  for (const table of tables) rowsIn(data, `DELETE FROM ${table}`)
  rowsIn(data, `UPDATE projection SET position = 0 WHERE name = '${projection}'`)
}

/** Also checks the pages without a thread. It cannot import. */
export const quickWriterWith =
  (atCommit?: () => void): NonNullable<SocialOptions['startWriter']> =>
  async (data, notify) => {
    const started = await inlineWriter(systemClock, atCommit)(data, notify)
    async function check(): Promise<string[]> {
      const connection = openReadOnly(storeIn(data.dataDirectory), data.dataDirectory)
      try {
        return [...integrityErrors(connection, 'quick'), ...integrityErrors(connection, 'full')]
      } finally {
        connection.close()
      }
    }
    return { ...started, writer: { ...started.writer, check } }
  }
export const quickWriter = quickWriterWith()

/** The library's files in an export. */
export async function exportOf(node: SocialNode): Promise<Map<string, unknown>> {
  const all = await contentOf(await buffer((await node.client().download('export.get', {})).bytes))
  return new Map([...all].filter(([name]) => !name.startsWith('social/')))
}

export async function readByAssistant(node: SocialNode): Promise<string[]> {
  const { items } = await node.call('assistant.call', { name: 'test', tool: 'list_conversations', input: { limit: 50 } })
  return (items as { conversation: string }[]).map(({ conversation }) => conversation)
}

const titleOf = (name: string): string => `Explain the ${name} module of the parser`

export type SampleLibrary = Awaited<ReturnType<typeof sampleLibrary>>

/** The first conversation is `first`. `tax` has a private folder and two chunks. The answer of `long` is in a file. */
export async function sampleLibrary(folder: string) {
  const [data, backups, sources] = [join(folder, 'data'), join(folder, 'backups'), join(folder, 'sessions')]
  mkdirSync(backups)
  const keychain = new MemoryKeychain()
  const common = { keychain: async () => keychain, home: join(folder, 'home') }
  await using node = await socialNode({ ...common, store: data, handle: 'ada' })
  const random = seededRandom(1)
  const noise = (bytes: number): string => Buffer.from(random(bytes)).toString('hex').replaceAll(/.{8}/g, '$& ')
  const session = (title: string, cwd: string, answer = noise(1500), prompt = '') =>
    put(
      join(sources, `${title}.jsonl`),
      sessionText(cwd, titleOf(title))
        .replace('Done:', answer)
        .replace(`"${titleOf(title)}"`, `"${titleOf(title)}${prompt}"`),
    )
  const first = await importFile(node, session('first', '/code/app'))
  const tax = await importFile(node, session('tax', '/notes/tax', 'refund '.repeat(20_000), ' salary'.repeat(20_000)))
  for (const title of ['diary', 'deleted', 'a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j']) session(title, '/code/app')
  session('long', '/code/app', 'output '.repeat(40_000))
  await importFile(node, sources)
  const { items } = await node.call('conversations.list', {})
  const idOf = (title: string) => items.find((one) => one.title === titleOf(title))?.id ?? first
  const project = items.find(({ id }) => id === tax)?.projectId ?? ''
  await node.call('projects.update', { project, rule: 'private' })
  await node.call('projects.set-private', { conversations: [idOf('diary')], private: true })
  await node.call('conversations.delete', { conversation: idOf('deleted') })
  await node.call('notes.create', { text: 'Remember the heron.' })
  await node.call('tags.add', { target: first, tag: 'work' })
  await node.node.idle()
  const original = await exportOf(node)
  const { phrase } = await node.call('account.phrase', {})
  await node.call('backups.create', { path: backups })
  return {
    data,
    sources,
    original,
    first,
    long: idOf('long'),
    count: items.length - 1,
    closed: [tax, idOf('diary'), idOf('deleted')] as string[],
    backup: { path: backups, phrase },
    /** Opens a copy in `copy`, after `damage` has changed it. Only with `imports` does it know its source files. */
    open(
      copy: string,
      damage: (data: string) => void,
      { imports = false, ...options }: SocialOptions & { imports?: boolean } = {},
    ) {
      cpSync(data, copy, { recursive: true, filter: (path) => !path.endsWith('reserve') })
      if (!imports) rowsIn(copy, 'DELETE FROM import')
      damage(copy)
      return socialNode({ ...common, store: copy, ...(!imports && { startWriter: quickWriter }), ...options })
    },
  }
}
