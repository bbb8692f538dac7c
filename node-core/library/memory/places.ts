/** Finds the memory and personal instruction files of Claude Code, Codex, Gemini CLI and opencode. It opens none of them. */
import { lstat, readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { diskFiles, normalFolder, withParents } from '../projects/index.ts'

/** An agent's own folder, such as `~/.codex`. */
export interface AgentFolder {
  source: 'claude-code' | 'codex' | 'gemini-cli' | 'opencode'
  folder: string
}

interface Place {
  kind: 'memory' | 'instructions'
  /** The file's path below the folder that holds its kind. */
  name: string
  path: string
  /** Finds the folder of the project that it belongs to. */
  project?: () => Promise<string | undefined>
}
/** `isLink`: the file, or a folder of such files, is a symbolic link. It could lead to any file, so it is never followed. */
export type MemoryFile = Place & Pick<AgentFolder, 'source'> & { isLink: boolean; size: number; modified: number }
type Found = AsyncGenerator<Omit<MemoryFile, 'source'>>

const MAX_DEPTH = 4
/** Claude Code cuts a longer folder name here, and adds a hash. */
const MAX_SLUG = 200
const SESSIONS_ASKED = 3

const namesIn = async (folder: string): Promise<string[]> => (await readdir(folder).catch(() => [])).sort()
const statsOf = (path: string) => lstat(path).catch(() => undefined)

/** A Markdown file, or those in a folder and `depth` - 1 levels below it. */
async function* markdownAt(place: Place, depth = 0): Found {
  const stats = await statsOf(place.path)
  if (!stats) return
  const [isLink, isMarkdown] = [stats.isSymbolicLink(), /\.md$/i.test(place.path)]
  if (stats.isDirectory())
    for (const name of depth > 0 ? await namesIn(place.path) : []) {
      const inner = { ...place, name: place.name ? `${place.name}/${name}` : name, path: join(place.path, name) }
      if (!name.startsWith('.')) yield* markdownAt(inner, depth - 1)
    }
  else if (isMarkdown || (isLink && depth > 0)) yield { ...place, isLink, size: stats.size, modified: Math.floor(stats.mtimeMs) }
}

const named = (folder: string, kind: Place['kind'], name: string, depth = 0): Found =>
  markdownAt({ kind, name, path: join(folder, name) }, depth)

const slugOf = (folder: string): string =>
  folder
    .replaceAll(/[^a-z\d]/gi, '-')
    .slice(0, MAX_SLUG)
    .toLowerCase()

/** A slug cannot be decoded, so it is compared with known folders and with those of the sessions beside the memory. */
async function folderOfSlug(sessions: string, slug: string, known: readonly string[]): Promise<string | undefined> {
  const candidates = new Set(known)
  for (const name of (await namesIn(sessions)).filter((one) => one.endsWith('.jsonl')).slice(0, SESSIONS_ASKED)) {
    const start = await diskFiles.read(join(sessions, name)).catch(() => undefined)
    const folder = normalFolder(/"cwd":"([^"]+)"/.exec(start ?? '')?.[1]?.replaceAll('\\\\', '\\') ?? '')
    if (folder && slugOf(folder) === slug) candidates.add(folder)
  }
  // Folders such as `a/b` and `a-b` share one memory, which then belongs to neither project.
  return candidates.size === 1 ? [...candidates][0] : undefined
}

/** Errs towards true: it searches git's index for the end of the name, because an index may leave out the start. */
async function mayBeCheckedIn(folder: string): Promise<boolean> {
  for (const above of withParents(folder))
    if (await statsOf(join(above, '.git')))
      return await readFile(join(above, '.git', 'index')).then(
        (index) => index.includes('local.md\0'),
        (error: NodeJS.ErrnoException) => error.code !== 'ENOENT',
      )
  return false
}

async function* ofClaudeCode(root: string, folders: readonly string[]): Found {
  yield* named(root, 'instructions', 'CLAUDE.md')
  yield* named(root, 'instructions', 'rules', MAX_DEPTH)
  yield* named(root, 'memory', 'agent-memory', MAX_DEPTH)
  const bySlug = Map.groupBy(folders, slugOf)
  for (const name of await namesIn(join(root, 'projects'))) {
    const [sessions, slug] = [join(root, 'projects', name), slugOf(name)]
    const known = bySlug.get(slug) ?? []
    let folder: Promise<string | undefined> | undefined
    const project = () => (folder ??= folderOfSlug(sessions, slug, known))
    yield* markdownAt({ kind: 'memory', name: '', path: join(sessions, 'memory'), project }, MAX_DEPTH)
    for (const one of known)
      for await (const file of named(one, 'instructions', 'CLAUDE.local.md'))
        if (!(await mayBeCheckedIn(one))) yield { ...file, project: async () => one }
  }
}

/** Codex has one memory for all projects. Its other files there are summaries of sessions, from which it writes these. */
async function* ofCodex(root: string): Found {
  for (const name of ['AGENTS.md', 'AGENTS.override.md']) yield* named(root, 'instructions', name)
  for (const folder of ['memories', 'memories_v2'])
    for (const name of ['MEMORY.md', 'memory_summary.md', 'extensions/ad_hoc/notes'])
      yield* named(root, 'memory', `${folder}/${name}`, 1)
}

async function* ofGeminiCli(root: string): Found {
  yield* named(root, 'instructions', 'GEMINI.md')
  for (const name of await namesIn(join(root, 'tmp'))) {
    const marker = join(root, 'tmp', name, '.project_root')
    const project = async () => normalFolder((await diskFiles.read(marker).catch(() => undefined))?.trim() ?? '')
    yield* markdownAt({ kind: 'memory', name: '', path: join(root, 'tmp', name, 'memory'), project }, 1)
  }
}

const finders: Record<AgentFolder['source'], (root: string, folders: readonly string[]) => Found> = {
  'claude-code': ofClaudeCode,
  'codex': ofCodex,
  'gemini-cli': ofGeminiCli,
  'opencode': (root) => named(root, 'instructions', 'AGENTS.md'),
}

/** `folders` are those of the library's projects. */
export async function* findMemoryFiles(agents: readonly AgentFolder[], folders: readonly string[]): AsyncGenerator<MemoryFile> {
  for (const { source, folder } of agents) for await (const file of finders[source](folder, folders)) yield { ...file, source }
}
