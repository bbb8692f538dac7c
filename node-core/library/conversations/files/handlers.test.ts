/** Whether a referenced file that is missing is reported as pending. */

import { beforeEach, expect, it } from 'vitest'
import { forTest } from '../../../../tests/kit/cleanup.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import { fillOf, outboundOf, transportOf } from '../../../../tests/kit/sync/synced-stores.ts'
import { backfillOnce } from '../../../account/sync/fill-peer.ts'
import { syncOnce, unknownPeer } from '../../../account/sync/outbound.ts'
import type { BlobId } from '../../../contract/ids.ts'
import { everything } from '../../../contract/owner-scope.ts'
import { blobHandlers } from './handlers.ts'

const signal = new AbortController().signal
let first: TestStore
let second: TestStore
beforeEach(async () => {
  first = forTest(await testStore())
  second = forTest(await testStore({ replicaOf: first }))
})

const ask = async (store: TestStore, blob: BlobId) => {
  const { blobs, reader, keys, account } = store
  const handlers = blobHandlers({ blobs, reader, keysOf: () => keys, accountOf: () => account })
  return await handlers['blobs.get']({ blob }, { account: account.did, scope: everything, signal } as Parameters<
    (typeof handlers)['blobs.get']
  >[1])
}

it('fails a request with “blob-awaited” for an attachment that has not synced yet, and “blob-not-found” for an unknown id', async () => {
  const { id } = await first.blobs.put(
    first.account.did,
    (async function* () {
      yield Buffer.from('a picture')
    })(),
  )
  const picture = {
    type: 'attachment' as const,
    kind: 'image' as const,
    name: 'x.png',
    mime: 'image/png',
    pointer: 'x',
    blob: id,
  }
  const message = { id: 'm', parent: null, role: 'user' as const, parts: [picture] }
  await first.import([{ source: 'chatgpt', key: 'a', updated: 1, messages: [message] }])
  await syncOnce(outboundOf(second, transportOf(first)), unknownPeer(), signal)

  expect(await ask(first, id)).toMatchObject({ size: 9 })
  await expect(ask(second, id)).rejects.toMatchObject({ code: 'blob-awaited' })
  const unused = 'bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy' as BlobId
  await expect(ask(second, unused)).rejects.toMatchObject({ code: 'blob-not-found' })

  await backfillOnce(fillOf(second, transportOf(first)), signal)
  expect(await ask(second, id)).toMatchObject({ size: 9 })
  // A file that is no longer awaited is reported as not found.
  await second.blobs.delete(second.account.did, id)
  await expect(ask(second, id)).rejects.toMatchObject({ code: 'blob-not-found' })
})
