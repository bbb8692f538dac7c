/** Word-level diff for merging concurrent text edits. */

/** Deletes [from, to) and inserts `insert` at `at`, which is inside or adjacent to that range. */
export interface Edit {
  readonly from: number
  readonly to: number
  readonly at: number
  readonly insert: string
}

/** A token: a run of letters and digits, or one other character. Scripts without spaces use one token per character. */
const word =
  /(?:(?![\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}])[\p{L}\p{M}\p{N}_])+|./gsu
/** Above this many changed words, the whole changed span becomes one edit, to bound the running time. */
const MAX_CHANGED_WORDS = 1000

/** Ordered, non-overlapping edits from `before` to `after`. Never splits a code point. */
export function differences(before: string, after: string): Edit[] {
  const [old, fresh] = [before.match(word) ?? [], after.match(word) ?? []]
  const [oldPlaces, freshPlaces] = [offsetsOf(old), offsetsOf(fresh)]
  return changedRuns(old, fresh).map(([from, to, freshFrom, freshTo]) =>
    narrowed(
      oldPlaces[from] ?? 0,
      before.slice(oldPlaces[from], oldPlaces[to]),
      after.slice(freshPlaces[freshFrom], freshPlaces[freshTo]),
    ),
  )
}

/** Where each word begins, and where the last one ends. */
function offsetsOf(words: readonly string[]): number[] {
  const places = [0]
  let end = 0
  for (const { length } of words) {
    end += length
    places.push(end)
  }
  return places
}

/**
 * Trims an edit's common prefix and suffix. Anchors the insertion inside the old word, so that concurrent insertions next to
 * the word do not interleave with it.
 */
function narrowed(from: number, gone: string, insert: string): Edit {
  if (gone === '' || insert === '') return { from, to: from + gone.length, at: from, insert }
  const [old, fresh] = [[...gone], [...insert]]
  const last = old.length - 1
  let head = 0
  while (head < last && head < fresh.length && old[head] === fresh[head]) head++
  let tail = 0
  const most = Math.min(last, old.length - head, fresh.length - head)
  while (tail < most && old[last - tail] === fresh[fresh.length - 1 - tail]) tail++
  const place = (index: number) => from + old.slice(0, index).join('').length
  return {
    from: place(head),
    to: place(old.length - tail),
    at: place(Math.max(head, 1)),
    insert: fresh.slice(head, fresh.length - tail).join(''),
  }
}

/** A range of old words and the range of new words that replaces it. */
type Run = [from: number, to: number, freshFrom: number, freshTo: number]

/** The shortest edit script (Myers, “An O(ND) Difference Algorithm”). */
function changedRuns(old: readonly string[], fresh: readonly string[]): Run[] {
  let start = 0
  while (start < old.length && start < fresh.length && old[start] === fresh[start]) start++
  let [end, freshEnd] = [old.length, fresh.length]
  while (end > start && freshEnd > start && old[end - 1] === fresh[freshEnd - 1]) [end, freshEnd] = [end - 1, freshEnd - 1]
  const steps = stepsBetween(old.slice(start, end), fresh.slice(start, freshEnd))
  if (!steps) return [[start, end, start, freshEnd]]
  return steps.map(([from, to, freshFrom, freshTo]) => [from + start, to + start, freshFrom + start, freshTo + start])
}

/** Returns undefined above {@link MAX_CHANGED_WORDS} changes. */
function stepsBetween(old: readonly string[], fresh: readonly string[]): Run[] | undefined {
  const most = Math.min(old.length + fresh.length, MAX_CHANGED_WORDS)
  // The furthest old index reached on each diagonal (old index minus new index).
  const furthest = new Int32Array(2 * most + 3)
  const middle = most + 1
  const isDown = (reached: Int32Array, diagonal: number, changes: number): boolean =>
    diagonal === -changes ||
    (diagonal !== changes && (reached[middle + diagonal - 1] ?? 0) < (reached[middle + diagonal + 1] ?? 0))
  const before: Int32Array[] = []
  for (let changes = 0; changes <= most; changes++) {
    before.push(furthest.slice())
    for (let diagonal = -changes; diagonal <= changes; diagonal += 2) {
      let at = isDown(furthest, diagonal, changes)
        ? (furthest[middle + diagonal + 1] ?? 0)
        : (furthest[middle + diagonal - 1] ?? 0) + 1
      while (at < old.length && at - diagonal < fresh.length && old[at] === fresh[at - diagonal]) at++
      furthest[middle + diagonal] = at
      if (at >= old.length && at - diagonal >= fresh.length) return wayBack(old.length, fresh.length)
    }
  }
  return undefined

  function wayBack(oldEnd: number, freshEnd: number): Run[] {
    const runs: Run[] = []
    let [at, freshAt] = [oldEnd, freshEnd]
    for (let changes = before.length - 1; changes > 0; changes--) {
      const reached = before[changes] as Int32Array
      const diagonal = at - freshAt
      const down = isDown(reached, diagonal, changes)
      const from = reached[middle + diagonal + (down ? 1 : -1)] ?? 0
      const freshFrom = from - diagonal - (down ? 1 : -1)
      const [to, freshTo] = down ? [from, freshFrom + 1] : [from + 1, freshFrom]
      const next = runs[0]
      if (next && next[0] === to && next[2] === freshTo) runs[0] = [from, next[1], freshFrom, next[3]]
      else runs.unshift([from, to, freshFrom, freshTo])
      ;[at, freshAt] = [from, freshFrom]
    }
    return runs
  }
}
