import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { LockSettings } from '../../node-core/contract/desktop/shell-keys.ts'
import { useHost } from '../app/host-context.tsx'
import { useReload } from './api.ts'
import { useHostRead } from './host.ts'

/** Where the desktop node stores its keys. Null while unknown. */
export const useKeyStorageInfo = () => useHostRead('keys.about')

/** Changes the passphrase or key store. Omit `current` if the passphrase was generated. */
export function useMoveKeys() {
  const host = useHost()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: async (
      move: { to: 'os' | 'passphrase'; current: string | undefined; next: string } | { to: 'file'; next: string },
    ) => {
      if (move.to === 'file') return await host.call('keys.move', move)
      const current = move.current === undefined ? {} : { current: move.current }
      if (move.to === 'os') return await host.call('keys.move', { to: 'os', ...current })
      return await host.call('keys.change-passphrase', { ...current, next: move.next })
    },
    onSettled: async () => {
      await queries.invalidateQueries({ queryKey: ['keys.about'] })
      await queries.invalidateQueries({ queryKey: ['status'] })
    },
  })
}

/** Confirms the recovery phrase. Avoids `useMutation`, which would cache the phrase. Errors: see `phrase.confirm`. */
export function useConfirmPhrase(): (phrase: string) => Promise<void> {
  const host = useHost()
  const reload = useReload('account', 'status')
  return async (phrase) => {
    await host.call('phrase.confirm', { phrase })
    await reload()
  }
}

/** Stores the root key on the desktop node, without caching the phrase. Errors: see `phrase.keep-root`. */
export function useStoreRootKey(): (phrase: string) => Promise<void> {
  const host = useHost()
  const reload = useReload('account', 'devices', 'status')
  return async (phrase) => {
    await host.call('phrase.keep-root', { phrase })
    await reload()
  }
}

/** Auto-lock settings. */
export function useLockSettings() {
  const host = useHost()
  const queries = useQueryClient()
  const key = ['locks.settings']
  const settings = useHostRead('locks.settings')
  const change = useMutation({
    mutationFn: (next: LockSettings) => host.call('locks.change', next),
    onMutate: (next) => queries.setQueryData(key, next),
    onError: () => queries.invalidateQueries({ queryKey: key }),
  })
  return { settings: settings.data, change: change.mutate, error: settings.error ?? change.error }
}
