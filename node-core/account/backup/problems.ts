/** What the backup schedule adds to the list of problems. Pure. */
import { DAY, HOUR, MINUTE } from '../../contract/durations.ts'
import type { UserProblem } from '../../contract/problem-kinds.ts'
import type { BackupState } from './schedule.ts'

/** How late a backup may be. A computer that was off for a weekend catches up by itself. */
const OVERDUE_MS = 6 * DAY
/** The time that a newly chosen folder has for its first backup. */
const FIRST_BACKUP_MS = 10 * MINUTE

export function backupProblems({ folder, every, last, trouble, chosen, manual = 0 }: BackupState, now: number): UserProblem[] {
  const isRecent = (time: number): boolean => now - time < every * HOUR + OVERDUE_MS
  if (folder === null) return chosen !== undefined || isRecent(manual) ? [] : [{ kind: 'no-backup' }]
  if (trouble)
    return [{ kind: 'backup-failed', subject: folder, cause: trouble.code === 'bad-request' ? 'folder-missing' : trouble.code }]
  return (last ? isRecent(last.created) : now - (chosen ?? 0) < FIRST_BACKUP_MS) ? [] : [{ kind: 'backup-old', subject: folder }]
}
