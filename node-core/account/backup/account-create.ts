/** Streams the backup of one account while it is in use. */

import { blobsInUse } from '../../base/files/index.ts'
import { throwIfCancelled, VivimError } from '../../contract/errors.ts'
import { isErasable } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { sealFrames } from '../../crypto/frames.ts'
import { allDamage, damagedFiles } from '../../log/damage/rows.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { merkleRoot, readLogSnapshot, readMissingEvents } from '../sync/index.ts'
import { accountMagic, encodeRecord } from './account-format.ts'
import { newHeader } from './format.ts'

export interface AccountBackupDeps {
  reader: Reader
  keysOf: KeysOf
  blobs: Blobs
  random: RandomBytes
  product: string
}

/** Discard the output on failure. Errors: `storage-busy` during a rebuild, `cancelled`, storage errors. */
export async function* accountBackupBytes(
  { reader, keysOf, blobs, random, product }: AccountBackupDeps,
  { id, did }: { id: number; did: Did },
  created: number,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const row = await reader.get<{ recovery: Uint8Array }>('SELECT recovery FROM account WHERE id = ?', [id])
  if (!row) throw new VivimError('not-found')
  const damage = await allDamage(reader, id)
  // Its restore checks every event as sync does, and knows nothing of what was damaged here.
  if (damage.some(({ pauses, kind, content, settled }) => (pauses && !settled) || kind === 'event' || !isErasable(content)))
    throw new VivimError('storage-corrupt', 'Until it is repaired, only a backup of the whole store can hold this account.')
  const unreadable = await damagedFiles(reader, id, keysOf(id))
  const snapshot = await readLogSnapshot(reader, id)
  // Listed after the snapshot, so every file that its events use is included.
  const files = await blobsInUse(reader, id, keysOf(id))
  if (!files) throw new VivimError('storage-busy', 'The library is being rebuilt. Try again when that has finished.')

  async function* records(): AsyncGenerator<Uint8Array> {
    yield encodeRecord({
      type: 'start',
      account: did,
      created,
      product,
      damaged: damage.filter(({ settled }) => !settled).length,
    })
    for (const file of files ?? []) {
      // A file that has not synced to this node is missing from the backup too.
      const size = unreadable.has(file) ? undefined : await blobs.size(did, file)
      if (size === undefined) continue
      yield encodeRecord({ type: 'file', id: file, size })
      yield* blobs.read(did, file, undefined, signal)
    }
    for (let position = 0, more = true; more;) {
      throwIfCancelled(signal)
      const page = await readMissingEvents(reader, { id, sealer: keysOf(id).sealer }, snapshot, undefined, position)
      yield encodeRecord({ type: 'events', events: page.events })
      ;({ position, more } = page)
    }
    yield encodeRecord({ type: 'end', merkleRoot: merkleRoot(snapshot.heads) })
  }
  const { bytes, key } = await newHeader([row.recovery], random, accountMagic)
  yield bytes
  yield* sealFrames(records(), { keys: key.keys, random, place: () => key.place })
}
