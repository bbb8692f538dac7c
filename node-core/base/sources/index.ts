/** Text that was copied from a conversation names its source, so that Private and deletion reach it. */
export { copiesIn, copiesOf } from './record-copies.ts'
export type { CopyRule, Sources } from './rule.ts'
export { createSweep, type Sweep } from './sweep.ts'
