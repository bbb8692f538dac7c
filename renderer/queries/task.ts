import { useQuery, useQueryClient } from '@tanstack/react-query'

/** `Progress` describes a running task, and `Result` a finished one. */
export type TaskState<Progress, Result> =
  | { state: 'none' }
  | ({ state: 'running'; stop: () => void } & Progress)
  | ({ state: 'done' } & Result)
  | { state: 'failed'; error: unknown }

/** Must call `report` before its first wait. Resolves to undefined if the user declined. */
type Work<Progress, Result> = (signal: AbortSignal, report: (progress: Progress) => void) => Promise<Result | undefined>

const none = { state: 'none' } as const

/** A long task that continues across navigation. `start` does nothing while one with this `name` is running. */
export function useTask<Progress extends object, Result extends object>(name: string) {
  const queries = useQueryClient()
  const queryKey = ['task', name]
  const { data: currentState = none } = useQuery<TaskState<Progress, Result>>({
    queryKey,
    meta: { shows: [] },
    queryFn: () => none,
    enabled: false,
    initialData: none,
    gcTime: Number.POSITIVE_INFINITY,
  })
  const become = (next: TaskState<Progress, Result>) => void queries.setQueryData<unknown>(queryKey, next)
  function start(work: Work<Progress, Result>): void {
    if (queries.getQueryData<TaskState<Progress, Result>>(queryKey)?.state === 'running') return
    const abort = new AbortController()
    work(abort.signal, (progress) => become({ ...progress, state: 'running', stop: () => abort.abort() })).then(
      (result) => become(result ? { ...result, state: 'done' } : none),
      (error: unknown) => become(abort.signal.aborted ? none : { state: 'failed', error }),
    )
  }
  return { currentState, start }
}
