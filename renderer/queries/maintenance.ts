import { store } from '../../node-core/contract/api/store.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { useClient } from '../app/client-context.tsx'
import { useTask } from './task.ts'

type Problem = { where: string; what: string }

/** Verifies the store or rebuilds derived data. `share` is the current step's progress, if known. */
export function useMaintenance(kind: 'verify' | 'rebuild') {
  const { listen } = useClient()
  const task = useTask<{ share: number | undefined }, { found: readonly Problem[] }>(kind)
  const start = (): void =>
    task.start(async (signal, report) => {
      const found: Problem[] = []
      report({ share: undefined })
      for await (const { event, data } of listen(store[`doctor.${kind}`], {}, signal)) {
        if (event === 'progress') report({ share: data.total ? data.done / data.total : undefined })
        else if (event === 'problem') found.push(data)
        else return { found }
      }
      throw new VivimError('unavailable')
    })
  return { ...task, start }
}
