/** Adds up the files and commits of a project's sessions. Pure. */
import type { ConversationId } from '../../contract/ids.ts'
import type { SessionFacts } from './facts.ts'
import { pathInProject, withSlashes } from './paths.ts'

const shown = { files: 20, sessionsOfFile: 5, commits: 30 } as const

type Place = Pick<SessionFacts['files'][number], 'unit' | 'time'> & { conversation: ConversationId }
interface ProjectFile {
  path: string
  added: number
  removed: number
  sessions: number
  latest: Place[]
}

/** `sessions` are newest first. `folders` are the project's known checkouts. */
export function mostChangedFiles(sessions: readonly SessionFacts[], folders: readonly string[]): ProjectFile[] {
  const roots = folders.map(withSlashes).sort((a, b) => b.length - a.length)
  const files = new Map<string, ProjectFile & { last?: ConversationId }>()
  for (const { conversation, folder, files: changed } of sessions)
    for (const { path: given, added, removed, unit, time } of changed) {
      const path = pathInProject(given, folder, roots)
      if (!path) continue
      const file = files.getOrInsert(path, { path, added: 0, removed: 0, sessions: 0, latest: [] })
      file.added += added
      file.removed += removed
      if (file.last === conversation) continue
      file.last = conversation
      if (++file.sessions <= shown.sessionsOfFile) file.latest.push({ conversation, unit, time })
    }
  return [...files.values()]
    .sort((a, b) => b.sessions - a.sessions || b.added + b.removed - a.added - a.removed)
    .slice(0, shown.files)
    .map(({ last: _last, ...file }) => file)
}

/** `sessions` are newest first. A commit that a fork repeats belongs to the oldest session that has it. */
export function latestCommits(sessions: readonly SessionFacts[]): (SessionFacts['commits'][number] & Place)[] {
  const all = sessions.flatMap(({ conversation, commits }) => commits.map((commit) => ({ ...commit, conversation })))
  return [...new Map(all.map((commit) => [commit.hash || `${commit.time} ${commit.subject}`, commit])).values()]
    .sort((a, b) => (b.time ?? 0) - (a.time ?? 0))
    .slice(0, shown.commits)
}
