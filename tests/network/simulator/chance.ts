/** Seeded choices, and the faults that both kinds of schedule use. */
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { seededRandom } from '../../kit/clock.ts'
import type { Machine } from './machine.ts'
import type { World } from './world.ts'

export const HOUR = 3_600_000
export const DAY = 24 * HOUR

/** An action may be refused, for example on a node that does not know yet that it is no longer a member. */
export const allowRefusal = (error: unknown): undefined => {
  if (!isVivimError(error) || error.code === 'internal') throw error
}
export const namesOf = (machines: readonly Machine[]): string[] => machines.map(({ name }) => name)

export function chanceOf(seed: string) {
  const random = seededRandom(seed)
  const below = (limit: number): number => Buffer.from(random(2)).readUInt16BE() % limit
  return {
    below,
    pick: <T>(items: readonly T[]): T => items[below(items.length || 1)] as T,
    /** Collects a mailbox that reorders its envelopes, and drops, doubles or holds back some of them. */
    async collectBadly({ collect }: World, machine: Machine): Promise<void> {
      const { mailbox } = machine
      const held: Uint8Array[] = []
      for (const envelope of mailbox.splice(0)) {
        const fate = below(8)
        if (fate === 0 || fate === 1) held.push(envelope)
        if (fate !== 0 && fate !== 2) mailbox.splice(below(mailbox.length + 1), 0, envelope)
      }
      await collect(machine)
      mailbox.push(...held)
    },
  }
}

/** The machine stays off for longer than anyone retries. */
export async function stayAway({ wait }: World, machine: Machine): Promise<void> {
  await machine.stop()
  // In one step, the others would take it for a sleep of their own.
  for (const pause of [8 * DAY, 7 * DAY, HOUR]) await wait(pause)
}
