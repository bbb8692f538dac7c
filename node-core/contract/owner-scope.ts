/** The scope that closes nothing. `.dependency-cruiser.mjs` lists the files that may import this one. */
import type { Did } from './ids.ts'
import type { Scope, Visible } from './scope.ts'

const noPosts: ReadonlySet<string> = new Set()
const whole: Visible = { open: undefined, isWhole: true, closedPosts: async () => noPosts }

export const everything: Scope = async () => whole

/** For the node's own work. A handler uses `scoped`. */
export const asOwner = ({ id, did }: { id: number; did: Did }): { id: number; did: Did; scope: Scope } => ({
  id,
  did,
  scope: everything,
})
