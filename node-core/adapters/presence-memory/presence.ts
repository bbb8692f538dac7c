/** The presence store of a single process. */
import type { Clock } from '../../ports/clock.ts'
import type { PresenceEntry, PresenceStore } from '../../ports/presence.ts'

const SWEEP_MS = 60_000

export function memoryPresence(clock: Pick<Clock, 'now'>): PresenceStore {
  const scopes = new Map<string, Map<string, { entry: PresenceEntry; expires: number }>>()
  let swept = clock.now()

  function sweep(now: number): void {
    swept = now
    for (const [scope, entries] of scopes) {
      for (const [key, { expires }] of entries) if (expires <= now) entries.delete(key)
      if (entries.size === 0) scopes.delete(scope)
    }
  }
  function current(scope: string, key: string): PresenceEntry | undefined {
    const found = scopes.get(scope)?.get(key)
    return found && found.expires > clock.now() ? found.entry : undefined
  }

  return {
    async put(scope, key, entry, ttlMs) {
      const now = clock.now()
      if (Math.abs(now - swept) > SWEEP_MS) sweep(now)
      if ((current(scope, key)?.counter ?? -1) >= entry.counter) return false
      scopes.getOrInsertComputed(scope, () => new Map()).set(key, { entry, expires: now + ttlMs })
      return true
    },
    get: async (scope, key) => current(scope, key),
    async list(scope) {
      const now = clock.now()
      const unexpired = [...(scopes.get(scope) ?? [])].filter(([, { expires }]) => expires > now)
      return new Map(unexpired.map(([key, { entry }]) => [key, entry]))
    },
  }
}
