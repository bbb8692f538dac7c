/** How a collection or a cache declares which of the account's conversations the text in its values comes from. */

import type { Did } from '../contract/ids.ts'
import type { Sources } from '../contract/scope.ts'

/** For values that hold text copied from conversations. A token reads one only if `Visible.openCopies` allows it. */
interface CopyRule<T> {
  /** Empty for a value that copies nothing. */
  conversations(value: T, account: Did): Sources
  /**
   * The value without the text that must go when a source is deleted, or the value itself if it has none. `sources/sweep.ts` applies it.
   * Text that was sent to someone, or that may be the user's own work, stays until the user revokes or discards it.
   */
  withoutText?(value: T): T
}

/**
 * - `'none'`: the values hold no text of the account's conversations.
 * - `'post'`: they may hold text of a post. An own post's share names its sources, and revoking the share erases that text.
 * - `'in transit'`: they are messages on their way. No method returns them, and they go once they are delivered or too old.
 * - `'derived'`: each is computed from one stored conversation, is read only through it, and is erased with that content.
 */
export type SourceRule<T> = 'none' | 'post' | 'in transit' | 'derived' | CopyRule<T>

export type ErasingRule<T> = Required<CopyRule<T>>
export const isErasing = <T>(rule: SourceRule<T>): rule is ErasingRule<T> => typeof rule === 'object' && 'withoutText' in rule
