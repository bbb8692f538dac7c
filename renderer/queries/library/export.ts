import type { z } from 'zod'
import { store } from '../../../node-core/contract/api/store.ts'
import { useClient } from '../../app/client-context.tsx'
import { type SavingState, useSaving } from '../saving.ts'

/** Export filters. Empty exports everything. */
export type ExportChoice = z.input<(typeof store)['export.get']['input']>

/** Saves an export as a file. */
export function useExport(): { currentState: SavingState; start: (choice: ExportChoice, name: string) => void } {
  const { download } = useClient()
  const { currentState, start } = useSaving('export')
  return { currentState, start: (choice, name) => start((signal) => download(store['export.get'], choice, signal), name) }
}
