/**
 * The one rule for a part of the app that a new user does not need: it is shown once it applies. Until then, its address and
 * Ctrl K still lead to it. Each hook is false while its answer loads, and stays true until the screen is left.
 */
import { agents } from '../../node-core/contract/api/library/agents.ts'
import { conversations } from '../../node-core/contract/api/library/conversations.ts'
import { projects } from '../../node-core/contract/api/library/projects.ts'
import { tokens } from '../../node-core/contract/api/tokens.ts'
import { sessionSources } from '../../node-core/contract/library/sources.ts'
import { useLatch } from '../components/hooks/use-latch.ts'
import { useRead } from './api.ts'
import { useProblems } from './problems.ts'
import { useProfile } from './social.ts'

/** The library has a coding session, the computer has an agent, or a program has access. */
export function useAgentsApply(enabled = true): boolean {
  const sessions = useRead(conversations['conversations.list'], { source: [...sessionSources], limit: 1 }, { enabled }).data
  const asksMore = { enabled: enabled && sessions?.items.length === 0 }
  const programs = useRead(agents['agents.list'], {}, asksMore).data?.items
  const issued = useRead(tokens['tokens.list'], {}, asksMore).data?.items
  const hasProgram = programs?.some(({ target, found }) => found && target !== 'command')
  return useLatch(Boolean(sessions?.items.length || hasProgram || issued?.length))
}

/** There is a project, or an agent that would make some. */
export function useProjectsApply(): boolean {
  const count = useRead(projects['projects.list'], {}).data?.items.length
  return useLatch(useAgentsApply(count === 0) || Boolean(count))
}

/** The user follows someone or is followed. */
export function useContactsApply(): boolean {
  const profile = useProfile().data?.profile
  return useLatch(Boolean(profile && profile.following + profile.followers > 0))
}

/** There is something to lose, and it lacks backups or a saved recovery phrase. The node decides that. */
export const useBackupsApply = (): boolean =>
  useLatch(useProblems()?.some(({ kind }) => kind === 'no-backup' || kind === 'phrase-unconfirmed'))
