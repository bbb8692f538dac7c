/** Text that was copied from a conversation names its source, so that Private and deletion reach it. */
export { closedCopies, copiesIn, copiesOf } from './record-copies.ts'
export { createSweep } from './sweep.ts'
