/** Search of posts, replies, chat messages and people. */
export type { PostSource, SearchSource } from './source.ts'
