/** The devices feature's interface for other features. */
export { listDevices } from './listing.ts'
export type { Pairings } from './pairings.ts'
export { eventProof, grantChain, rootsProof } from './proofs.ts'
