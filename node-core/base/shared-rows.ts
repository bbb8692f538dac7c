/**
 * Rows outside the log that the account's other computers need too, such as public posts and strangers' requests. Features
 * declare them here, and `network/computers` mails their changes. Of two concurrent changes to a row, the later one wins.
 */
import type { Did } from '../contract/ids.ts'

export interface RowKind<T = unknown> {
  /** Permanent. Values travel as DAG-CBOR, and an incompatible type needs a new name. */
  readonly name: string
  /** A change is not worth a mail of its own, and waits for the next one. */
  readonly isMinor?: boolean | undefined
  /** The existing rows that a new computer needs. */
  keys?(account: Did): Promise<readonly string[]>
  /** For the rows of a cache whose values name their own keys. */
  keyOf?: { of(value: T): string }['of'] | undefined
  /** For the rows of a cache that quote what others may take back. A merge replaces each with the previous store's, or deletes it. */
  quotingKeyOf?: { of(value: T): string }['of'] | undefined
  read(account: Did, key: string): Promise<T | undefined>
  /** Applies another computer's change. `value` is undefined for a deletion. */
  write(account: Did, key: string, value: T | undefined): Promise<unknown>
}
type Listener = (account: Did, kind: RowKind, key: string) => Promise<void>

export interface SharedRows {
  readonly kinds: ReadonlyMap<string, RowKind>
  /** Returns the function to call after each local change. */
  define<T>(kind: RowKind<T>): (account: Did, key: string) => Promise<void>
  onChange(listener: Listener): void
}

export function createSharedRows(): SharedRows {
  const kinds = new Map<string, RowKind>()
  const listeners: Listener[] = []
  return {
    kinds,
    onChange: (listener) => void listeners.push(listener),
    define(kind) {
      kinds.set(kind.name, kind)
      return async (account, key) => {
        for (const listener of listeners) await listener(account, kind, key)
      }
    },
  }
}
