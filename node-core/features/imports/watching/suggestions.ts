/** Suggests local folders to watch. */
import type { FolderSuggestion } from '../../../contract/api/watching.ts'
import { scanFolder } from './scan.ts'

export interface KnownFolders {
  readonly claudeCode: string
  readonly codex: string
  readonly downloads: string
}

/** Returns the folders that exist, session folders first. Reads only names and sizes. */
export async function suggestFolders(places: KnownFolders, watched: ReadonlySet<string>): Promise<FolderSuggestion[]> {
  const all = [
    { path: places.claudeCode, kind: 'sessions', program: 'claude-code' },
    { path: places.codex, kind: 'sessions', program: 'codex' },
    { path: places.downloads, kind: 'exports', program: 'downloads' },
  ] as const
  const found: FolderSuggestion[] = []
  for (const one of all) {
    const look = await scanFolder(one.path, one.kind).catch(() => undefined)
    if (!look) continue
    // Only future downloads are imported, so existing ones are not counted.
    const files = one.kind === 'sessions' ? look.files.filter(({ path }) => isSession(path)) : []
    const bytes = one.kind === 'sessions' ? look.files.reduce((sum, { size }) => sum + size, 0) : 0
    found.push({ ...one, files: files.length, bytes, watched: watched.has(one.path) })
  }
  return found
}

const isSession = (path: string): boolean => /\.jsonl?$/i.test(path) && !/(^|\/)agent-[^/]*$/i.test(path)
