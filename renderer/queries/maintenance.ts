import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { store } from '../../node-core/contract/api/store.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import { useClient } from '../app/client-context.tsx'

/** State of a maintenance task. `share` is the current step's progress, if known. */
export type MaintenanceState =
  | { state: 'none' }
  | { state: 'running'; share: number | undefined; stop: () => void }
  | { state: 'done'; found: readonly { where: string; what: string }[] }
  | { state: 'failed'; error: unknown }

const none: MaintenanceState = { state: 'none' }

/** Verifies the store or rebuilds derived data. Continues across navigation. */
export function useMaintenance(kind: 'verify' | 'rebuild'): { currentState: MaintenanceState; start: () => void } {
  const { listen } = useClient()
  const queries = useQueryClient()
  const key = ['maintenance', kind]
  const { data: currentState = none } = useQuery<MaintenanceState>({
    queryKey: key,
    queryFn: () => none,
    enabled: false,
    initialData: none,
    gcTime: Number.POSITIVE_INFINITY,
  })
  const become = (next: MaintenanceState) => queries.setQueryData<MaintenanceState>(key, next)
  const run = async () => {
    const abort = new AbortController()
    const running = (share?: number) => become({ state: 'running', share, stop: () => abort.abort() })
    const found: { where: string; what: string }[] = []
    try {
      running()
      for await (const { event, data } of listen(store[`doctor.${kind}`], {}, abort.signal)) {
        if (event === 'progress') running(data.total ? data.done / data.total : undefined)
        else if (event === 'problem') found.push(data)
        else return void become({ state: 'done', found })
      }
      throw new VivimError('unavailable')
    } catch (error) {
      become(abort.signal.aborted ? none : { state: 'failed', error })
    }
  }
  return {
    currentState,
    start() {
      if (currentState.state !== 'running') void run()
    },
  }
}

/** Corrects future timestamps caused by a wrong system clock. */
export function useRedate() {
  const { call } = useClient()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: () => call(store['doctor.redate'], {}),
    onSuccess: () => queries.invalidateQueries(),
  })
}
