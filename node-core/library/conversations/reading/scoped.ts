/** An account together with what its reader may see. The library's reads take nothing else. */
import type { Did } from '../../../contract/ids.ts'
import type { Scope } from '../../../contract/scope.ts'
import type { Query } from '../../../ports/storage.ts'
import type { AccountRef } from './visible.ts'

export interface ScopedAccount extends AccountRef {
  scope: Scope
}
export interface ScopedCall {
  readonly account: Did
  readonly scope: Scope
}

export const scoped = (accountOf: (did: Did) => { id: number }, { account, scope }: ScopedCall): ScopedAccount => ({
  id: accountOf(account).id,
  did: account,
  scope,
})

const OPEN = Uint8Array.of(1)

/** An SQL condition that holds if the local conversation id in `column` is open. */
export async function whereOpen({ scope }: { scope: Scope }, column: string): Promise<Query> {
  const { open } = await scope()
  return open
    ? { sql: `substr(?, CAST(${column} + 1 AS INTEGER), 1) = ?`, parameters: [open, OPEN] }
    : { sql: '1 = 1', parameters: [] }
}
