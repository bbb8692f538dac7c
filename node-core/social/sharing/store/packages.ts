/** Stores, fetches and opens packages. A fetched package is an unreferenced blob, which is swept after a day unless it is kept. */

import { hash } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { LRUCache } from 'lru-cache'
import { smallBlob } from '../../../base/files/index.ts'
import { inertTypes } from '../../../contract/api/store.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../../contract/errors.ts'
import type { BlobId, Did } from '../../../contract/ids.ts'
import type { Download } from '../../../contract/method.ts'
import { type PackageRef, postLimits, type StoredPost } from '../../../contract/social/post.ts'
import { NONCE_BYTES, openPackage, type SharePackage, sealPackage } from '../../../contract/social/share-package.ts'
import { blobIdOf } from '../../../crypto/blob-id.ts'
import { encryptGcm } from '../../../crypto/gcm.ts'
import type { Query } from '../../../ports/storage.ts'
import { createLocks } from '../../../util/lock.ts'
import { PIECE_BYTES, piecesOf, postPiece, postTicket } from '../rules/messages.ts'
import type { OpenPackage, StoreServices } from './services.ts'

const MEMBERS_ASKED = 5

export const needsPackage = ({ truncated, content }: Pick<StoredPost, 'truncated' | 'content'>): boolean =>
  !!truncated || content.attachments.length > 0
export const newKey = ({ context: { random } }: Pick<StoreServices, 'context'>): string =>
  Buffer.from(random(32)).toString('base64url')

/** Error: `too-large` for a blob that no share could hold. */
export async function readBlob(
  { context: { blobs } }: Pick<StoreServices, 'context'>,
  account: Did,
  id: BlobId,
): Promise<Buffer | undefined> {
  const size = await blobs.size(account, id)
  if (size === undefined) return undefined
  if (size > postLimits.packageBytes) throw new VivimError('too-large', 'A share can hold 32 MiB. Leave out the attachments.')
  return buffer(blobs.read(account, id))
}

export async function storePackage(
  deps: Pick<StoreServices, 'context'>,
  account: Did,
  id: string,
  contents: SharePackage,
): Promise<PackageRef> {
  const key = newKey(deps)
  const stored = await deps.context.blobs.put(
    account,
    Readable.from([await sealPackage(id, key, contents, deps.context.random(NONCE_BYTES))]),
  )
  return { blob: stored.id, size: stored.size, key }
}

/** Like `storePackage`, for a short post without files. It is stored once `queries` have run. */
export async function smallPackage(
  deps: Pick<StoreServices, 'context'>,
  account: Did,
  id: string,
  contents: SharePackage,
): Promise<{ ref: PackageRef; queries: Query[] }> {
  const { accountOf, keysOf, random, clock } = deps.context
  const key = Buffer.from(random(32))
  const bytes = await sealPackage(id, key, contents, random(NONCE_BYTES), encryptGcm)
  const { id: local } = accountOf(account)
  const { id: blob, queries } = smallBlob(local, keysOf(local), { bytes, key }, clock.now())
  return { ref: { blob, size: bytes.length, key: key.toString('base64url') }, queries }
}

export const downloadOf = (bytes: Uint8Array, mime: string, filename: string): Download => ({
  mediaType: inertTypes.find((type) => type === mime) ?? 'application/octet-stream',
  size: bytes.length,
  filename,
  open: (range) => Readable.from([bytes.subarray(range?.start, range?.end)]),
})

export function fileOf({ content, files }: Pick<SharePackage, 'content' | 'files'>, index: number): Download | undefined {
  const [attachment, bytes] = [content.attachments[index], files[index]]
  return attachment && bytes && downloadOf(bytes, attachment.mime, attachment.name)
}

export function createPackageReader(deps: StoreServices, signal: AbortSignal): OpenPackage {
  // Spares decrypting a whole package for each of its images.
  const recent = new LRUCache<string, SharePackage>({ maxSize: postLimits.packageBytes, ttl: 60_000, ttlAutopurge: true })
  const exclusive = createLocks()
  const requestsFor = (id: string, ref: PackageRef) => piecesOf(id, ref).map(({ body }) => body)

  async function download(account: Did, author: string, id: string, ref: PackageRef): Promise<Uint8Array> {
    const { blob, size } = ref
    if (author === account) throw new VivimError('blob-awaited')
    const getTicket = (): Promise<string> => deps.delivery.request(account, author, postTicket, { id, blob }, signal)
    const requests = requestsFor(id, ref)
    const mayStream = size > PIECE_BYTES && !(await deps.delivery.hasReplies(account, author, postPiece, requests))
    const streamed = mayStream && (await deps.transfer.fetch(account, author, { id: blob, size }, getTicket, signal))
    if (streamed) return streamed
    const pieces: Uint8Array[] = []
    for await (const { bytes } of deps.delivery.requestEach(account, author, postPiece, requests, signal)) {
      if (bytes.length !== Math.min(PIECE_BYTES, size - pieces.length * PIECE_BYTES)) throw new VivimError('package-invalid')
      pieces.push(bytes)
    }
    return Buffer.concat(pieces)
  }

  /** While the author is offline, other members of the post's circle may have the package, or may have mailed it. */
  async function downloadFromAnyone(account: Did, author: string, id: string, ref: PackageRef): Promise<Uint8Array> {
    async function fromMembers(members: readonly string[]): Promise<Uint8Array | undefined> {
      for (const member of members) {
        const bytes = await download(account, member, id, ref).catch(ignoreErrors())
        if (bytes && blobIdOf(hash('sha256', bytes, 'buffer')) === ref.blob) return bytes
      }
      return undefined
    }
    const circle = (await deps.posts.find(account, id))?.circle
    const members = (circle && (await deps.circles.roster(account, circle.id))?.members.keys()) || []
    const others = [...members].filter((who) => who !== account && who !== author)
    const hasMailed = await Promise.all(
      others.map((who) => deps.delivery.hasReplies(account, who, postPiece, requestsFor(id, ref))),
    )
    try {
      return (await fromMembers(others.filter((_, at) => hasMailed[at]))) ?? (await download(account, author, id, ref))
    } catch (error) {
      const start = (deps.context.random(1)[0] ?? 0) % Math.max(1, others.length)
      const some = [...others.slice(start), ...others.slice(0, start)].slice(0, MEMBERS_ASKED)
      const bytes = isVivimError(error, 'peer-unreachable', 'not-home') && (await fromMembers(some))
      if (bytes) return bytes
      throw error
    }
  }

  const load: OpenPackage = async (account, { id, author }, ref, inline) => {
    try {
      const local = await readBlob(deps, account, ref.blob)
      if (local?.length === ref.size) return await openPackage(id, ref.key, local)
    } catch (error) {
      // The sender chose the blob id. Not fetching would reveal that this account holds that file.
      if (!isVivimError(error, 'package-invalid', 'too-large')) throw error
    }
    const bytes =
      inline ?? (await deps.additions.rebuild(account, id, ref)) ?? (await downloadFromAnyone(account, author, id, ref))
    const opened = await openPackage(id, ref.key, bytes)
    const stored = await deps.context.blobs.put(account, Readable.from([bytes]))
    if (stored.id !== ref.blob || stored.size !== ref.size) throw new VivimError('package-invalid')
    return opened
  }

  return (account, post, ref, inline, isBackground) => {
    const name = [account, post.id, ref.blob, ref.key].join()
    return exclusive(name, async () => {
      const opened = recent.get(name) ?? (await load(account, post, ref, inline))
      if (!recent.has(name)) recent.set(name, opened, { size: ref.size })
      return opened
    }).catch(async (error: unknown) => {
      const requests = isVivimError(error, 'peer-unreachable') && requestsFor(post.id, ref)
      if (requests && isBackground) deps.reconcile.requestFile(account, post.author, postPiece, requests)
      else if (requests) await deps.delivery.requestLater(account, post.author, postPiece, requests)
      throw error
    })
  }
}
