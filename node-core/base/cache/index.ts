/** Bounded, encrypted storage for data that other people send. It is local to the node and never enters the log. */

export { createCache, openCached } from './cache.ts'
