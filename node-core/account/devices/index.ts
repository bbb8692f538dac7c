/** The devices feature's interface for other features. */
export { listDevices } from './listing.ts'
export { backupKeyBytes, type Pairings } from './pairings.ts'
export { eventProof, grantChain, rootsProof } from './proofs.ts'
