import { backups } from '../../node-core/contract/api/backups.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import { useRead } from './api.ts'
import { type SavingState, useSaving } from './saving.ts'

export type ScheduledBackups = Output<(typeof backups)['backups.schedule']>

/** Downloads an encrypted backup. */
export function useBackup(): { currentState: SavingState; start: (name: string) => void } {
  const { download } = useClient()
  const { currentState, start } = useSaving('backup')
  return { currentState, start: (name) => start((signal) => download(backups['backups.get'], {}, signal), name) }
}

export const useScheduledBackups = () => useRead(backups['backups.schedule'], {}, { watch: true })
