import { backups } from '../../node-core/contract/api/backups.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import { useRead, useReload, useWrite } from './api.ts'
import { type SavingState, useSaving } from './saving.ts'

export type ScheduledBackups = Output<(typeof backups)['backups.schedule']>

/** Downloads an encrypted backup. */
export function useBackup(): { currentState: SavingState; start: (name: string) => void } {
  const { download } = useClient()
  const { currentState, start } = useSaving('backup')
  return { currentState, start: (name) => start((signal) => download(backups['backups.get'], {}, signal), name) }
}

export const useScheduledBackups = () => useRead(backups['backups.schedule'], {}, { watch: true })

/** Sets the backup folder, interval and retention count. */
export const useSetBackupSchedule = () => useWrite(backups['backups.set-schedule'], { onSuccess: useReload('backups') })
