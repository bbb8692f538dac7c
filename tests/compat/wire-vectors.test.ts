/** The published vectors of docs/reference/wire-formats.md. */
import { expect, it } from 'vitest'
import { openPackage, sealPackage } from '../../node-core/contract/social/share-package.ts'
import vectors from '../../node-core/contract/vectors/delivery.json' with { type: 'json' }
import { blobIdOf } from '../../node-core/crypto/blob-id.ts'
import { x25519Of } from '../../node-core/crypto/x25519.ts'
import { createCryptography } from '../../node-core/network/delivery/cryptography.ts'
import { receiptMessage } from '../../node-core/network/delivery/receipts.ts'
import { verifyCard } from '../../node-core/network/delivery/wire/card.ts'
import { fromCbor, fromText, sha256, toCbor, toText } from '../../node-core/network/delivery/wire/encoding.ts'
import { verifyEnvelope } from '../../node-core/network/delivery/wire/envelope.ts'
import { replyStatement } from '../../node-core/social/feed/messages.ts'
import { postIdOf } from '../../node-core/social/sharing/messages.ts'

const { sender, recipient, time, receipt, statement } = vectors

it('verifies the card with its grant', () => {
  const card = verifyCard(fromText(vectors.card), time)
  expect(card).toMatchObject({ account: sender.account.did, device: sender.device.did, instance: sender.instance.did })
  expect(toText(toCbor(card.grants[0]))).toBe(vectors.grant)
})

it('finds the receipt in the envelope', async () => {
  const payload = await verifyEnvelope(vectors.envelope, time).open([x25519Of(fromText(recipient.encryption.private))])
  expect(toText(toCbor(payload))).toBe(receipt.payload)
  expect(fromCbor(receiptMessage.schema, payload.body)).toEqual(receipt.body)
})

it('verifies the statement', async () => {
  const { verify } = createCryptography({ now: () => time }, {}, { learn: async () => {} })
  const verified = await verify(recipient.account.did, replyStatement, fromText(statement.bytes))
  expect(verified).toEqual({ from: sender.account.did, time, body: statement.body })
})

it('reads and writes the package', async () => {
  const { post, key, manifest, files, blob } = vectors.package
  const bytes = fromText(vectors.package.bytes)
  expect([postIdOf(post.author, post.key), blobIdOf(sha256(bytes))]).toEqual([post.id, blob])
  const opened = await openPackage(post.id, key, bytes)
  expect({ ...opened, files: opened.files.map(toText) }).toEqual({ ...manifest, files })
  expect(toText(await sealPackage(post.id, key, { ...manifest, files: opened.files }, bytes.subarray(0, 12)))).toBe(
    vectors.package.bytes,
  )
})
