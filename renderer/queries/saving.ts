import { useQuery, useQueryClient } from '@tanstack/react-query'
import { saveFile } from '../components/save-file.ts'

/** Download state. `bytes` is the amount received. */
export type SavingState =
  | { state: 'none' }
  | { state: 'running'; bytes: number; stop: () => void }
  | { state: 'done'; bytes: number }
  | { state: 'failed'; error: unknown }

export interface Saving {
  readonly currentState: SavingState
  /** Does nothing while a download is running. */
  readonly start: (download: (signal: AbortSignal) => Promise<Response>, name: string) => void
}

const none: SavingState = { state: 'none' }
/** Bytes between progress updates. */
const progressStepBytes = 256 * 1024

/** Runs one download per kind. It continues across navigation. */
export function useSaving(kind: 'export' | 'backup'): Saving {
  const queries = useQueryClient()
  const key = [kind]
  const { data: currentState = none } = useQuery<SavingState>({
    queryKey: key,
    queryFn: () => none,
    enabled: false,
    initialData: none,
    gcTime: Number.POSITIVE_INFINITY,
  })
  const become = (next: SavingState) => queries.setQueryData<SavingState>(key, next)
  const run: (...given: Parameters<Saving['start']>) => Promise<void> = async (download, name) => {
    const abort = new AbortController()
    const stop = () => abort.abort()
    let bytes = 0
    try {
      become({ state: 'running', bytes, stop })
      const saved = await saveFile(name, download, {
        signal: abort.signal,
        onProgress(next) {
          const moves = Math.floor(next / progressStepBytes) > Math.floor(bytes / progressStepBytes)
          bytes = next
          if (moves) become({ state: 'running', bytes, stop })
        },
      })
      become(saved ? { state: 'done', bytes } : none)
    } catch (error) {
      become(abort.signal.aborted ? none : { state: 'failed', error })
    }
  }
  return {
    currentState,
    start(download, name) {
      if (currentState.state !== 'running') void run(download, name)
    },
  }
}
