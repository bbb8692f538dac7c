/** A connection from an address that the computer has lost gets no error. It only falls silent, for minutes. */
import { networkInterfaces } from 'node:os'
import type { Scheduler } from '../../base/scheduler.ts'

const POLL_MS = 3000

/** Without link-local IPv6 addresses, which come and go with containers. */
const ownAddresses = (): string =>
  Object.values(networkInterfaces())
    .flatMap((all = []) => all.flatMap(({ address, internal, scopeid }) => (internal || scopeid ? [] : address)))
    .sort()
    .join()

/** Calls `onChange` after each change of the computer's addresses, until `tasks` stops. */
export function watchNetwork(tasks: Scheduler, onChange: () => void, read = ownAddresses): void {
  let known: string | undefined
  tasks.repeat('addresses', { everyMs: POLL_MS }, async () => {
    const before = known
    known = read()
    if (before !== undefined && before !== known) onChange()
  })
}
