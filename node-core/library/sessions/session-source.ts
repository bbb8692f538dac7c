/** Finds the session on disk that a conversation was imported from, so that it can be read again as it grows. */
import { existsSync } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { basename, join, sep } from 'node:path'
import type { ContextWith } from '../../base/feature.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { rolloutIds } from '../../text/rollout-names.ts'
import { type ImportJobs, loadOpencodeReader } from '../imports/index.ts'

export interface SessionState {
  /** Bytes of a file, or messages in a database. */
  size: number
  changed: number
}
export interface SessionSource {
  /** Undefined once the session is gone. */
  state(): Promise<SessionState | undefined>
  /** Imports the session again, and waits for that. Error: `import-damaged`. */
  read(signal: AbortSignal): Promise<void>
}
/** `key` is the program's own id of the session. Undefined if this computer does not have it. */
export type FindSession = (account: Did, conversation: { source: string; key: string }) => Promise<SessionSource | undefined>

/** How often the folder is searched for a session's new files. */
const RELIST_MS = 30_000

interface SessionFiles {
  folder: string
  /** Relative to `folder`, with slashes. */
  paths: string[]
}

async function findFiles(folder: string, matches: (name: string) => boolean): Promise<SessionFiles> {
  const all = await readdir(folder, { recursive: true }).catch(() => [])
  return { folder, paths: all.filter((path) => matches(basename(path))).map((path) => path.replaceAll(sep, '/')) }
}

export function createSessionFinder(
  context: ContextWith<'accountOf' | 'clock' | 'config' | 'reader'>,
  jobs: Pick<ImportJobs, 'changed' | 'forgetEarlier' | 'get' | 'openPaths' | 'receive'>,
): FindSession {
  const { agentFolders: folders, databaseUrl } = context.config

  function filesOf(source: string, key: string): Promise<SessionFiles> | undefined {
    const [id = ''] = key.split('/')
    if (source === 'codex')
      return findFiles(join(folders.codex, 'sessions'), (name) => name.endsWith('.jsonl') && rolloutIds(name)?.thread === id)
    if (source === 'claude-code') return findFiles(join(folders.claudeCode, 'projects'), (name) => name === `${id}.jsonl`)
    if (source !== 'gemini-cli') return undefined
    return findFiles(join(folders.gemini, 'tmp'), (name) => /^session-.*-(\w{8})\.jsonl?$/.exec(name)?.[1] === id.slice(0, 8))
  }

  return async (account, { source, key }) => {
    // The computer's sessions belong to its owner, so a node with other accounts does not read them.
    if (databaseUrl !== undefined || (await context.reader.get('SELECT id FROM account WHERE did <> ?', [account])))
      return undefined
    const owner = context.accountOf(account)
    const reread = { watched: true, session: `${source} ${key}` } as const
    async function finished({ id }: { id: Uint8Array }, signal: AbortSignal): Promise<void> {
      while (await jobs.changed(id, signal));
      const { record } = await jobs.get(owner, id)
      if (record.state !== 'done')
        throw new VivimError('import-damaged', record.error?.detail ?? 'The session could not be read.')
      await jobs.forgetEarlier(owner, record)
    }
    if (source === 'opencode') {
      const path = join(folders.opencodeData, 'opencode.db')
      const { exportedSession, sessionState } = await loadOpencodeReader()
      const state = async () => (existsSync(path) ? await sessionState(path, key) : undefined)
      async function* exported(): AsyncIterable<Uint8Array> {
        yield Buffer.from(await exportedSession(path, key, { finishedOnly: true }))
      }
      const read = async (signal: AbortSignal) =>
        finished(await jobs.receive(owner, 'opencode session.json', exported(), reread), signal)
      return (await state()) && { state, read }
    }
    const first = await filesOf(source, key)
    if (!first?.paths.length) return undefined
    let { paths } = first
    let listed = context.clock.monotonic()
    async function list(): Promise<void> {
      paths = (await filesOf(source, key))?.paths ?? paths
      listed = context.clock.monotonic()
    }
    return {
      async state() {
        // Codex starts another file when a turn is taken back.
        if (source === 'codex' && context.clock.monotonic() - listed > RELIST_MS) await list()
        const found = await Promise.all(paths.map((path) => stat(join(first.folder, path)).catch(() => undefined)))
        const files = found.filter((file) => file !== undefined)
        if (files.length === 0) return undefined
        return { size: files.reduce((sum, { size }) => sum + size, 0), changed: Math.max(...files.map(({ mtimeMs }) => mtimeMs)) }
      },
      async read(signal) {
        if (source === 'codex') await list()
        const name = basename(paths[0] ?? '')
        await finished(await jobs.openPaths(owner, name, paths, { within: first.folder, ...reread }), signal)
      },
    }
  }
}
