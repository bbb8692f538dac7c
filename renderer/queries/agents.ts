import { agents } from '../../node-core/contract/api/library/agents.ts'
import { tokens } from '../../node-core/contract/api/tokens.ts'
import { type Reader, readersOf } from '../../node-core/contract/library/readers.ts'
import { useClock } from '../app/clock.tsx'
import { useRead } from './api.ts'

export const useAgentSetups = () => useRead(agents['agents.list'], {}, { fresh: true })
export const useSetupPlan = () => useRead(agents['agents.plan'], {}, { fresh: true })

/** Who can read the library. Undefined while loading, and empty for a user who may not know, such as a paired phone. */
export function useReaders({ fresh = false } = {}): { readers: Reader[] | undefined } {
  const now = useClock()
  const programs = useRead(agents['agents.list'], {}, { fresh })
  const issued = useRead(tokens['tokens.list'], {}, { fresh })
  const isKnown = [programs, issued].every((read) => (fresh ? read.isFetchedAfterMount : read.isFetched) || read.isPaused)
  return { readers: isKnown ? readersOf(programs.data ?? {}, issued.data?.items ?? [], now()) : undefined }
}
