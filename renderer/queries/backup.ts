import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { backups } from '../../node-core/contract/api/backups.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { Input, Output } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import { type SavingState, useSaving } from './saving.ts'

export type ScheduledBackups = Output<(typeof backups)['backups.schedule']>
const key = ['own-backups']

/** Downloads an encrypted backup. */
export function useBackup(): { currentState: SavingState; start: (name: string) => void } {
  const { download } = useClient()
  const { currentState, start } = useSaving('backup')
  return { currentState, start: (name) => start((signal) => download(backups['backups.get'], {}, signal), name) }
}

/** Scheduled backup status. Polled, because backups emit no log events. */
export function useScheduledBackups() {
  const { call } = useClient()
  return useQuery({
    queryKey: key,
    queryFn: ({ signal }) => call(backups['backups.schedule'], {}, signal),
    retry: (failures, error) => failures < 3 && !isVivimError(error, 'forbidden'),
    refetchOnMount: 'always',
    refetchInterval: 30_000,
  })
}

/** Sets the backup folder, interval and retention count. */
export function useSetBackupSchedule() {
  const { call } = useClient()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (plan: Input<(typeof backups)['backups.set-schedule']>) => call(backups['backups.set-schedule'], plan),
    onSuccess: (own) => queries.setQueryData(key, own),
  })
}
