/** The interface of continuations for other features. */
export { withoutAuthority } from './history.ts'
