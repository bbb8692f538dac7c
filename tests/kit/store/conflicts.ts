/** Applies a merge rule without a store. */
import { changedBy, withChangedFields } from '../../../node-core/base/records/history.ts'
import type { MergeRule, TrackingRule } from '../../../node-core/base/records/merge.ts'
import type { Did } from '../../../node-core/contract/ids.ts'

/**
 * Returns a function that merges what two of an account's computers made of the same value. Without that value, the versions share
 * no history, as if one came from release 0.7.0.
 */
export const merging =
  <T>(rule: TrackingRule<T>, account: Did) =>
  (before: T | undefined, older: T, newer: T): T => {
    const historyOf = (device: string, value: T) =>
      before ? withChangedFields({}, device, rule.fields(before), rule.fields(value)) : { base: device }
    const [first, second] = [historyOf('laptop', older), historyOf('desktop', newer)]
    return rule.combine(older, newer, { account, changedBy: (field) => changedBy(first, second, field) })
  }

/** For a rule that is a plain function: the results with each version as the newer one. */
export function mergedBothWays<T>({ merge }: { merge: MergeRule<T> }, a: T, b: T): unknown[] {
  if (typeof merge !== 'function') throw new TypeError('expected a function as the merge rule')
  return [merge(a, b), merge(b, a)]
}
