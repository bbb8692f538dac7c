/** A resumable stream of the posts that reach an account's feed. */
export { createActivities } from './activities.ts'
