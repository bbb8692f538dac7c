/** Limits an `LRUCache` to a number of entries. Its own `max` option allocates about 40 bytes for each of them at once. */
export const entryLimit = (entries: number): { maxSize: number; sizeCalculation: () => number } => ({
  maxSize: entries,
  sizeCalculation: () => 1,
})
