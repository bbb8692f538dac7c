import { useSyncExternalStore } from 'react'
import type { Live } from './live.ts'
import { requiredContext } from './required-context.ts'

export const [LiveProvider, useLive] = requiredContext<Live>('live stream')

export function useReachable(): boolean {
  const live = useLive()
  return useSyncExternalStore(live.subscribe, () => live.reachable)
}
