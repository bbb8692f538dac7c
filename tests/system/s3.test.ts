/** The S3 blob store, on SeaweedFS. */
import { createSecretKey, randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { afterAll, beforeEach, expect, it } from 'vitest'
import { openS3Blobs, type S3BlobsOptions } from '../../node-core/adapters/blobs-s3/blobs.ts'
import { openBucket } from '../../node-core/adapters/blobs-s3/bucket.ts'
import { keyedHash } from '../../node-core/crypto/seal.ts'
import { alice, blobsAcceptance, inPieces, readAll } from '../acceptance/blobs.ts'
import { requiresPrograms } from '../kit/requires.ts'
import { startSeaweedFs } from '../kit/services/seaweedfs.ts'

let s3: Awaited<ReturnType<typeof startSeaweedFs>>
beforeEach(async (context) => {
  requiresPrograms(context, 'weed')
  if (s3) return
  s3 = await startSeaweedFs()
  // A new server holds this write for 20 seconds, while it waits for more volume servers.
  await open().put(alice, inPieces(Uint8Array.of(1)))
}, 150_000)
afterAll(() => s3?.[Symbol.asyncDispose]())

/** New keys give new object names, so each store starts empty. */
function open(options: Partial<S3BlobsOptions> = {}) {
  const keys = {
    seal: { current: 1, keys: new Map([[1, createSecretKey(randomBytes(32))]]) },
    name: keyedHash(createSecretKey(randomBytes(32))),
  }
  return openS3Blobs({ ...s3.bucket, pageSize: 2, keys: () => keys, random: randomBytes, ...options })
}
async function objectKeys(): Promise<string[]> {
  const keys: string[] = []
  for await (const { key } of openBucket(s3.bucket).list('')) keys.push(key)
  return keys
}

blobsAcceptance('S3', async () => open())

it('returns a 9 MiB blob intact from S3 when the same blob is stored again during the read', async () => {
  const blobs = open()
  const bytes = Uint8Array.from(randomBytes(9 * 1024 * 1024))
  const { id } = await blobs.put(alice, inPieces(bytes, 500_000))
  const pieces: Uint8Array[] = []
  for await (const piece of blobs.read(alice, id)) {
    if (pieces.push(piece) === 1) expect((await blobs.put(alice, inPieces(bytes, 500_000))).added).toBe(0)
  }
  expect(Buffer.concat(pieces).equals(bytes)).toBe(true)
})

it('fails with “storage-corrupt” when a blob’s S3 object was modified, until the blob is stored again', async () => {
  const blobs = open()
  const before = await objectKeys()
  const bytes = new TextEncoder().encode('a private sentence '.repeat(100))
  const { id } = await blobs.put(alice, inPieces(bytes))
  const [key = ''] = (await objectKeys()).filter((one) => !before.includes(one))
  const address = `${s3.bucket.url}/${key}`
  const stored = Buffer.from(await (await s3.client.fetch(address)).arrayBuffer())
  expect(stored.includes('private')).toBe(false)
  expect(key).not.toContain(id)

  stored.writeUInt8(stored.readUInt8(100) ^ 1, 100)
  await s3.client.fetch(address, { method: 'PUT', body: stored })
  await expect(readAll(blobs.read(alice, id))).rejects.toMatchObject({ code: 'storage-corrupt' })
  await blobs.put(alice, inPieces(bytes))
  expect(await readAll(blobs.read(alice, id))).toEqual(bytes)
})

it('refuses to delete an S3 object once the process’s lease (time-limited lock) on the account has expired', async () => {
  let lease = async () => 600_000
  const blobs = open({ lease: () => lease() })
  const put = async (byte: number) => (await blobs.put(alice, inPieces(Uint8Array.of(byte)))).id
  const [first, second] = [await put(1), await put(2)]
  await blobs.delete(alice, first)
  expect(await blobs.size(alice, first)).toBeUndefined()

  // The process pauses just after it learned that its lease has one second left.
  lease = () => setTimeout(1100, 1000)
  const late = [blobs.delete(alice, second), blobs.sweep(alice, new Set(), Infinity)]
  const refused = { reason: { code: 'unavailable', cause: { message: expect.stringContaining('DELETE with 403') } } }
  expect(await Promise.allSettled(late)).toMatchObject([refused, refused])
  expect(await blobs.size(alice, second)).toBe(1)
})

it('fails with “unavailable” on wrong S3 credentials, instead of treating the blob as missing', async () => {
  const { id } = await open().put(alice, inPieces(Uint8Array.of(1)))
  const refused = open({ secretAccessKey: 'wrong' })
  await expect(refused.size(alice, id)).rejects.toMatchObject({ code: 'unavailable' })
  await expect(refused.put(alice, inPieces(Uint8Array.of(1)))).rejects.toMatchObject({ code: 'unavailable' })
})
