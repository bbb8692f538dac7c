/** Search of posts, replies, chat messages and people. */
export type { SearchSource } from './source.ts'
