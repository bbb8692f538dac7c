/** Where other programs keep conversations that can be imported. */
import { readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'
import type { FolderSuggestion } from '../contract/api/library/watching.ts'

export type ImportLocations = Readonly<Record<FolderSuggestion['program'], readonly string[]>>
type Environment = Readonly<Record<string, string | undefined>>

/** Resolves each folder the way its own program does. The folders of other platforms are listed too, and do not exist. */
export function importLocations(env: Environment): ImportLocations {
  const home = homedir()
  const data = absolute(env.XDG_DATA_HOME) ?? join(home, '.local', 'share')
  const mac = join(home, 'Library', 'Application Support')
  const roaming = absolute(env.APPDATA) ?? join(home, 'AppData', 'Roaming')
  const local = absolute(env.LOCALAPPDATA) ?? join(home, 'AppData', 'Local')
  const editorStorage = (editor: string, extension = ''): string[] =>
    [absolute(env.XDG_CONFIG_HOME) ?? join(home, '.config'), mac, roaming].map((base) =>
      join(base, editor, 'User', 'globalStorage', extension),
    )
  const tasksOf = (extension: string): string[] =>
    ['Code', 'Cursor', 'VSCodium'].flatMap((editor) => editorStorage(editor, join(extension, 'tasks')))
  return {
    'claude-code': [join(absolute(env.CLAUDE_CONFIG_DIR) ?? join(home, '.claude'), 'projects')],
    'codex': [join(absolute(env.CODEX_HOME) ?? join(home, '.codex'), 'sessions')],
    'codex-archive': [join(absolute(env.CODEX_HOME) ?? join(home, '.codex'), 'archived_sessions')],
    'gemini-cli': [join(home, '.gemini', 'tmp')],
    'qwen-code': [join(home, '.qwen', 'projects')],
    'cursor': [...editorStorage('Cursor'), join(home, '.cursor', 'projects')],
    'github-copilot': [join(home, '.copilot', 'session-state')],
    'opencode': [join(data, 'opencode')],
    'goose': [join(data, 'goose', 'sessions'), join(roaming, 'Block', 'goose', 'data', 'sessions')],
    'zed': [join(data, 'zed', 'threads'), join(mac, 'Zed', 'threads'), join(local, 'Zed', 'threads')],
    'pi': [join(absolute(env.PI_CODING_AGENT_DIR) ?? join(home, '.pi', 'agent'), 'sessions')],
    'antigravity': ['antigravity', 'antigravity-cli'].map((name) => join(home, '.gemini', name, 'brain')),
    'cline': [...tasksOf('saoudrizwan.claude-dev'), join(home, '.cline', 'data', 'tasks')],
    'roo-code': tasksOf('rooveterinaryinc.roo-cline'),
    'downloads': [absolute(env.XDG_DOWNLOAD_DIR) ?? userDownloads(env, home) ?? join(home, 'Downloads')],
  }
}
/** The localized downloads folder from `user-dirs.dirs`, if set. */
function userDownloads(env: Environment, home: string): string | undefined {
  try {
    const text = readFileSync(join(absolute(env.XDG_CONFIG_HOME) ?? join(home, '.config'), 'user-dirs.dirs'), 'utf8')
    const named = /^XDG_DOWNLOAD_DIR="([^"]+)"$/m.exec(text)?.[1]
    return absolute(named?.replace(/^\$HOME(?=\/)/, () => home))
  } catch {
    return undefined
  }
}
const absolute = (path: string | undefined): string | undefined => (path && isAbsolute(path) ? path : undefined)
