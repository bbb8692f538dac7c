/** Bounded, encrypted storage for data that other people send. It never enters the log. */

export { createCache, openCached, readCached } from './cache.ts'
export { createOnce, KEY_REUSED } from './once.ts'
export { createSharedCache } from './shared.ts'
export type { Cache } from './types.ts'
