import { saveFile } from '../components/save-file.ts'
import { type TaskState, useTask } from './task.ts'

/** The amount received. */
type Received = { bytes: number }
export type SavingState = TaskState<Received, Received>

/** Bytes between progress updates. */
const progressStepBytes = 256 * 1024

/** Runs one download per kind. */
export function useSaving(kind: 'export' | 'backup' | `circle ${string}`) {
  const task = useTask<Received, Received>(kind)
  const start = (download: (signal: AbortSignal) => Promise<Response>, name: string): void =>
    task.start(async (signal, report) => {
      let bytes = 0
      report({ bytes })
      const saved = await saveFile(name, download, {
        signal,
        onProgress(next) {
          const moves = Math.floor(next / progressStepBytes) > Math.floor(bytes / progressStepBytes)
          bytes = next
          if (moves) report({ bytes })
        },
      })
      return saved ? { bytes } : undefined
    })
  return { ...task, start }
}
