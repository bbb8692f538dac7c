/** Exports an account's library as files. */

export { ignoreCorrupt } from './read.ts'
