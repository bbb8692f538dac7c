/** The retry policy of the node, the desktop shell and the UI. */

/** The first and the longest wait, in milliseconds. */
export interface RetryDelays {
  readonly first: number
  readonly most: number
}

/** The wait after `failures` failures in a row: `first` after one, then doubling up to `most`. */
export const backoff = ({ first, most }: RetryDelays, failures: number): number =>
  Math.min(first * 2 ** Math.max(0, failures - 1), most)
