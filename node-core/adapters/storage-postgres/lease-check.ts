/** Reads an account's lease without loading the driver, so that any thread can check it with the reader that it has. */
import { VivimError } from '../../contract/errors.ts'
import type { LeaseCheck } from '../../ports/cluster.ts'
import type { Reader } from '../../ports/storage.ts'

const selectRemaining = `SELECT (extract(epoch FROM p.expires - clock_timestamp()) * 1000)::bigint AS remaining
  FROM account a JOIN account_lease l ON l.id = a.id JOIN cluster_process p ON p.id = l.holder WHERE a.did = ? AND p.id = ?`

/** `primary` must not read from a replica, which could miss a takeover. */
export const leaseCheck =
  (primary: Reader, holder: string): LeaseCheck =>
  async (account) => {
    const { remaining = 0 } = (await primary.get<{ remaining: number }>(selectRemaining, [account, holder])) ?? {}
    if (remaining <= 0) throw new VivimError('unavailable', 'Another process may now serve the account.')
    return remaining
  }
