/** The interface of continuations for other features. */
export { withoutAuthority } from '../../contract/library/history.ts'
