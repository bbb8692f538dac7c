/** Removes files from a folder that the processes of a cluster share, in a way that an account's next holder can revoke. */
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { VivimError } from '../../contract/errors.ts'
import { makeFolder } from '../durable-file.ts'
import { isMissing } from '../optional-file.ts'
import { rename } from '../rename.ts'

export interface Removal extends AsyncDisposable {
  /** Does nothing if the file is missing. Error: `unavailable` once revoked. */
  remove(path: string): Promise<void>
}

export const unfencedRemoval: Removal = { remove: (path) => rm(path, { force: true }), [Symbol.asyncDispose]: async () => {} }

export const removeFolder = (folder: string): Promise<void> => rm(folder, { recursive: true, force: true, maxRetries: 5 })

/**
 * Files are removed by moving them into `bin`, which the account's next holder deletes before it uses any file.
 * Invariant: `bin` is created before the lease is checked and never again, so no move succeeds after a takeover.
 */
export async function fencedRemoval(bin: string, checkLease: () => Promise<unknown>): Promise<Removal> {
  await using cleanup = new AsyncDisposableStack()
  await makeFolder(bin)
  cleanup.defer(() => removeFolder(bin))
  await checkLease()
  const opened = cleanup.move()
  return {
    async remove(path) {
      const moved = join(bin, basename(path))
      try {
        await rename(path, moved)
      } catch (cause) {
        if (!isMissing(cause)) throw cause
        if (!existsSync(bin)) throw new VivimError('unavailable', 'Another process now serves the account.', { cause })
      }
      await rm(moved, { force: true })
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  }
}
