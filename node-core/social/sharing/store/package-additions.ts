/** Makes and applies additions, which rebuild a package from the one before it. See `package-addition.ts` for the format. */

import { hash } from 'node:crypto'
import { Readable } from 'node:stream'
import { createCache } from '../../../base/cache/index.ts'
import type { ContextWith } from '../../../base/feature.ts'
import { DAY } from '../../../contract/durations.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { BlobId, Did } from '../../../contract/ids.ts'
import { applyAddition, openAddition, sealAddition } from '../../../contract/social/package-addition.ts'
import type { PackageRef } from '../../../contract/social/post.ts'
import { NONCE_BYTES } from '../../../contract/social/share-package.ts'
import { blobIdOf } from '../../../crypto/blob-id.ts'
import { MAX_ADDITION_BYTES } from '../rules/messages.ts'

/** A package that is further than this from a stored one is downloaded instead. */
const MAX_CHAIN = 50

type ReadPackage = (account: Did, blob: BlobId) => Promise<Uint8Array | undefined>

export interface Additions {
  /** Stores the addition from `base` to `next`, unless it would be too large for a message. */
  make(account: Did, id: string, base: PackageRef, next: PackageRef): Promise<BlobId | undefined>
  /** Keeps a received addition, also one that came late, because a later one may build on it. */
  receive(account: Did, id: string, ref: PackageRef, sealed: Uint8Array): Promise<void>
  /** The package's bytes, if stored packages and additions give exactly them. */
  rebuild(account: Did, id: string, ref: PackageRef): Promise<Uint8Array | undefined>
  forget(account: Did, id: string): Promise<void>
}

export function createAdditions(context: ContextWith<'blobs' | 'clock' | 'random' | 'storage'>, read: ReadPackage): Additions {
  const time = (): number => context.clock.now()
  const received = createCache<{ id: string; sealed: Uint8Array }>(context, {
    name: 'sharing.addition',
    source: 'post',
    subject: 'none',
    time,
    groups: ({ id }) => [id],
    limits: () => ({ items: 5000, bytes: 32 * 1024 * 1024, age: 7 * DAY }),
  })

  async function rebuild(account: Did, id: string, ref: PackageRef, depth: number): Promise<Uint8Array | undefined> {
    const stored = depth < MAX_CHAIN ? await received.get(account, `${id} ${ref.blob}`) : undefined
    if (!stored) return undefined
    const addition = await openAddition(id, ref, stored.sealed)
    const base = (await read(account, addition.base.blob)) ?? (await rebuild(account, id, addition.base, depth + 1))
    const bytes = base && (await applyAddition(id, ref, addition, base))
    return bytes && blobIdOf(hash('sha256', bytes, 'buffer')) === ref.blob ? bytes : undefined
  }

  return {
    async make(account, id, base, next) {
      const [before, after] = [await read(account, base.blob), await read(account, next.blob)]
      if (!before || !after) return undefined
      const sealed = await sealAddition(
        id,
        { ref: base, bytes: before },
        { ref: next, bytes: after },
        context.random(NONCE_BYTES),
      )
      return sealed.length > MAX_ADDITION_BYTES ? undefined : (await context.blobs.put(account, Readable.from([sealed]))).id
    },
    receive: (account, id, { blob }, sealed) => received.put(account, `${id} ${blob}`, { id, sealed: new Uint8Array(sealed) }),
    rebuild: (account, id, ref) => rebuild(account, id, ref, 0).catch(ignoreErrors('package-invalid', 'too-large')),
    forget: received.deleteGroup,
  }
}
