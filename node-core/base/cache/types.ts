/** The interface of a cache. */
import type { Cursor, Did } from '../../contract/ids.ts'
import type { ListedPage } from '../records/index.ts'
import type { SourceRule } from '../source-rule.ts'

export interface ListOptions {
  group?: string | undefined
  cursor?: string | undefined
  limit: number
}
/** `account` is the local number. `value` is undefined for a deletion, and `key` too if several values changed. */
export type ChangeListener<T> = (account: number, key?: string, value?: T) => void
export interface Cache<T> {
  readonly name: string
  readonly source: SourceRule<T>
  get(account: Did, key: string): Promise<T | undefined>
  /** One query for all keys. */
  getMany(account: Did, keys: readonly string[]): Promise<(T | undefined)[]>
  put(account: Did, key: string, value: T): Promise<void>
  delete(account: Did, key: string): Promise<void>
  deleteGroup(account: Did, group: string): Promise<void>
  /** Newest first. Cursors have the same form as those of records. Error: `bad-request` for a malformed cursor. */
  list(account: Did, options: ListOptions): Promise<{ items: T[]; next: Cursor | null }>
  /** Like `list`, for a caller that may not need every item. */
  scan(account: Did, options: ListOptions): Promise<ListedPage<T>>
  count(account: Did, options?: { group?: string; after?: number }): Promise<number>
  /** The different times of the values. It reads only an index. */
  times(account: Did): Promise<number[]>
  withTime(account: Did, time: number): Promise<T[]>
  countMany(account: Did, groups: readonly string[]): Promise<number[]>
  /** Cheaper than looking up many keys, each of which must be hashed. */
  isEmpty(account: Did): Promise<boolean>
  /** Calls `listener` after each change, evictions included, before the call that made it returns. */
  onChange(listener: ChangeListener<T>): void
  /**
   * Passes the values to `change`, a page at a time, and stores each result that is not the value itself. Times and groups stay.
   * A value that was written meanwhile is left alone.
   */
  rewrite(account: Did, change: (values: T[]) => Promise<T[]>): Promise<void>
  /** Applies the limits now. */
  trim(account: Did): Promise<void>
}
