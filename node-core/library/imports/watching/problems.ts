/** Keeps a watched folder's entry in the list of problems. */
import type { Problems } from '../../../base/problems/index.ts'
import type { ErrorCode } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { UserProblem } from '../../../contract/problem-kinds.ts'

export type FolderProblems = Pick<Problems, 'clear' | 'report'>
/** `readable`: a scan found files that wait, which is no evidence yet that importing works. */
type FolderHealth = ErrorCode | 'readable' | 'working'

const kinds = ['disk-full', 'import-stopped', 'folder-unreadable'] as const

function problemOf(code: ErrorCode): UserProblem {
  if (code === 'storage-full') return { kind: 'disk-full' }
  if (code === 'not-found') return { kind: 'folder-unreadable', cause: 'folder-missing' }
  return code === 'bad-request' ? { kind: 'folder-unreadable' } : { kind: 'import-stopped', cause: code }
}

export async function reportFolder(problems: FolderProblems, account: Did, subject: string, health: FolderHealth): Promise<void> {
  if (health === 'readable') return await problems.clear(account, 'folder-unreadable', subject)
  const problem = health === 'working' ? undefined : problemOf(health)
  await Promise.all(
    kinds.map((kind) =>
      kind === problem?.kind ? problems.report(account, { ...problem, subject }) : problems.clear(account, kind, subject),
    ),
  )
}
