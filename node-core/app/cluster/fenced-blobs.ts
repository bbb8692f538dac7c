/** A cluster's files are outside the database, so their deletion is not part of a fenced transaction. */
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { Query } from '../../ports/storage.ts'

/** Makes a fenced write before a deletion, and checks the process's lease during a sweep. Error: `unavailable`. */
export function fenceBlobs(blobs: Blobs, write: (queries: Query[]) => Promise<unknown>, isLeaseValid: () => boolean): Blobs {
  const assertHeld = (did: Did) => write([{ sql: 'UPDATE account SET files = files WHERE did = ?', parameters: [did] }])
  return {
    put: (...call) => blobs.put(...call),
    size: (...call) => blobs.size(...call),
    read: (...call) => blobs.read(...call),
    used: (did) => blobs.used(did),
    async delete(did, id) {
      await assertHeld(did)
      await blobs.delete(did, id)
    },
    async sweep(did, keep, before, shouldContinue = () => true) {
      await assertHeld(did)
      return await blobs.sweep(did, keep, before, () => {
        if (!isLeaseValid()) throw new VivimError('unavailable', 'Another process may now serve the account.')
        return shouldContinue()
      })
    },
  }
}
