import { type ListedProblem, problems } from '../../node-core/contract/api/problems.ts'
import { useCapability } from '../app/session/session-context.tsx'
import { useItems } from './api.ts'

/** Undefined while it loads, and for a session that may not see it. */
export const useProblems = (): ListedProblem[] | undefined =>
  useItems(problems['problems.list'], { enabled: useCapability('admin') }).data
