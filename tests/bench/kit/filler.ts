/** A backfiller for a store whose events refer to no parts or files. */

import { type Backfiller, createBackfiller } from '../../../node-core/account/sync/fill.ts'
import { MemoryBlobs } from '../../../node-core/adapters/blobs-memory/blobs.ts'
import { systemRandom } from '../../../node-core/adapters/clock.ts'
import { awaitedFiles } from '../../../node-core/library/conversations/files/awaited-files.ts'
import type { KeysOf } from '../../../node-core/ports/sealer.ts'
import type { Writing } from './writing.ts'

export const fillerOf = ({ reader, writer }: Writing, keysOf: KeysOf): Backfiller =>
  createBackfiller({
    reader,
    keysOf,
    writer,
    random: systemRandom,
    blobs: new MemoryBlobs(),
    files: awaitedFiles({ reader, keysOf, writer }),
  })
