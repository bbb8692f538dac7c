/** What damage means for API calls. */
import type { Did } from '../../contract/ids.ts'
import type { Method } from '../../contract/method.ts'
import type { AccountRef } from '../../library/conversations/index.ts'
import { assertNotPaused, isDamage } from '../../log/damage/rows.ts'
import type { Reader } from '../../ports/storage.ts'
import type { DamageChecks } from './checks.ts'

/**
 * A read that meets damage waits for a check, and runs again. While an account is paused, its other devices can only supply the
 * damaged parts.
 */
export function withDamageChecks<Handlers extends object>(
  methods: Record<string, Method>,
  handlers: Handlers,
  { reader, accountOf }: { reader: Reader; accountOf(did: Did): AccountRef },
  { recover }: Pick<DamageChecks, 'recover'>,
): Handlers {
  const wrapped = Object.entries(handlers).map(([name, handler]) => {
    const isRead = methods[name]?.capability === 'read' || methods[name]?.http.startsWith('GET ')
    async function guarded(input: unknown, call: { account?: Did; device?: Did }): Promise<unknown> {
      const { account, device } = call
      try {
        if (account && device && name !== 'sync.fill') await assertNotPaused(reader, accountOf(account).id)
        return await handler(input, call)
      } catch (error) {
        if (!account || !isDamage(error)) throw error
        // The check finds nothing if another one has just repaired the damage, so a read runs again either way.
        await recover(accountOf(account))
        if (!isRead) throw error
        if (device) await assertNotPaused(reader, accountOf(account).id)
        return await handler(input, call)
      }
    }
    return [name, guarded]
  })
  return { ...handlers, ...Object.fromEntries(wrapped) }
}
