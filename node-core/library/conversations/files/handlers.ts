/** Handler for `blobs.get` in `contract/api/store.ts`. */

import type { store } from '../../../contract/api/store.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import { isOpen } from '../../../contract/scope.ts'
import type { Blobs } from '../../../ports/blobs.ts'
import type { KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { states } from '../store/tables.ts'
import { conversationsUsingBlob } from './blob-uses.ts'
import { isBlobPending } from './blobs-awaited.ts'

export interface BlobDeps {
  blobs: Blobs
  reader: Reader
  keysOf: KeysOf
  accountOf(did: Did): { id: number }
}

export function blobHandlers({ blobs, reader, keysOf, accountOf }: BlobDeps): Pick<Handlers<typeof store>, 'blobs.get'> {
  return {
    async 'blobs.get'({ blob, type, name }, { account: did, scope }) {
      const { id: account } = accountOf(did)
      // Serve only files of visible conversations, so that delete and undo take effect immediately.
      const users = await conversationsUsingBlob(reader, account, keysOf(account), blob)
      const visible = await scope()
      const used = await reader.get(
        'SELECT 1 FROM conversation WHERE account = ? AND state = ? AND id IN (SELECT value FROM json_each(?))',
        [account, states.shown, JSON.stringify(users.filter((local) => isOpen(visible, local)))],
      )
      if (!used) throw new VivimError('blob-not-found')
      const size = await blobs.size(did, blob)
      if (size === undefined)
        throw new VivimError((await isBlobPending(reader, account, keysOf(account), blob)) ? 'blob-awaited' : 'blob-not-found')
      return {
        mediaType: type ?? 'application/octet-stream',
        size,
        etag: blob,
        ...(name !== undefined ? { filename: name } : {}),
        open: (range, signal) => blobs.read(did, blob, range, signal),
      }
    },
  }
}
