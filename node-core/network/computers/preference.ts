/** Which computer the user wants as the home node, and how soon it may take that role back. */
import { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import { createCache } from '../../base/cache/index.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { did } from '../../contract/api/fields.ts'
import { backoff } from '../../contract/backoff.ts'
import { DAY, HOUR, MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { ComputersContext, ComputersDeps, Preference } from './deps.ts'

/** Each switch replaces the chat keys. After this many returns in a day, each further one waits longer. */
const PROMPT_RETURNS = 3
const RETURN_DELAYS = { first: 5 * MINUTE, most: HOUR }

/** Not a field of the home record, which nodes up to 0.6.0 rewrite whole. The instance outlasts a new device key. */
const preferences = defineCollection({
  name: 'computers.preferred',
  source: 'none',
  subject: 'account',
  schema: z.object({ device: did.nullable(), instance: did.optional() }),
  merge: lastWriter,
  repeated: 'bookkeeping',
})
const KEY = 'home'

export function createPreference(context: ComputersContext, { delivery, mail }: ComputersDeps): Preference {
  const { clock, records, accountOf } = context
  const instance = context.instance.did
  /** Stored, because a server that keeps crashing would otherwise forget them. */
  const returns = createCache<number[]>(context, {
    name: 'computers.returns',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 1, bytes: Infinity }),
  })
  const recentReturns = async (account: Did): Promise<number[]> =>
    ((await returns.get(account, KEY)) ?? []).filter((time) => time > clock.now() - DAY && time <= clock.now())
  const otherNode = async (account: Did, device: Did) => (await delivery.otherNodes(account)).find((one) => one.device === device)
  const write = (account: Did, device: Did | null): Promise<void> =>
    records(account).update((batch) =>
      batch.put(preferences, KEY, { device, ...(device === accountOf(account).device && { instance }) }),
    )

  return {
    async get(account) {
      const stored = await records(account).get(preferences, KEY)
      if (!stored?.device) return null
      const other = await otherNode(account, stored.device)
      if (other) return { id: other.device, name: other.name, here: false }
      const id = accountOf(account).device
      return stored.device === id || stored.instance === instance ? { id, name: context.config.deviceName, here: true } : null
    },
    async set(account, device) {
      if (device && device !== accountOf(account).device && !(await otherNode(account, device)))
        throw new VivimError('not-found', 'There is no such computer.')
      if (device && (await mail.addresses(account)).length === 0)
        throw new VivimError(
          'conflict',
          'A preferred home needs mailboxes, to learn what happened while it was off. Run “vivim connect”.',
        )
      await write(account, device)
    },
    async renew(account) {
      const { device } = accountOf(account)
      const stored = await records(account).get(preferences, KEY)
      if ((stored?.device === device) !== (stored?.instance === instance))
        await withAllowance('protective', () => write(account, device))
    },
    async nextReturn(account) {
      const times = await recentReturns(account)
      return times.length < PROMPT_RETURNS ? 0 : Math.max(...times) + backoff(RETURN_DELAYS, times.length - PROMPT_RETURNS + 1)
    },
    noteReturn: async (account) => await returns.put(account, KEY, [...(await recentReturns(account)), clock.now()]),
  }
}
