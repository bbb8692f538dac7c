/** The published vectors of docs/reference/wire-formats.md. */
import { expect, it } from 'vitest'
import { openPackage, sealPackage } from '../../node-core/contract/social/share-package.ts'
import vectors from '../../node-core/contract/vectors/delivery.json' with { type: 'json' }
import withPeriods from '../../node-core/contract/vectors/periods.json' with { type: 'json' }
import { blobIdOf } from '../../node-core/crypto/blob-id.ts'
import { x25519Of } from '../../node-core/crypto/x25519.ts'
import { unpackUpdate, verifyFragment } from '../../node-core/network/computers/update.ts'
import { createCryptography } from '../../node-core/network/delivery/cryptography.ts'
import { receiptMessage } from '../../node-core/network/delivery/receipts.ts'
import { verifyCard } from '../../node-core/network/delivery/wire/card.ts'
import { fromCbor, fromText, sha256, toCbor, toText } from '../../node-core/network/delivery/wire/encoding.ts'
import { verifyEnvelope } from '../../node-core/network/delivery/wire/envelope.ts'
import { deletionTimeOf, keyAt } from '../../node-core/network/delivery/wire/periods.ts'
import { replyStatement } from '../../node-core/social/feed/messages.ts'
import { postIdOf } from '../../node-core/social/sharing/rules/messages.ts'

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

it('opens the envelope and the update with the period key for their date, and with no other key', async () => {
  const [before, current, after] = withPeriods.private.map((key) => x25519Of(fromText(key)))
  const others = [before, after, x25519Of(fromText(recipient.encryption.private))]
  const { period, key } = keyAt({ ...withPeriods.periods, keys: fromText(withPeriods.periods.keys) }, time)
  expect([period, toText(key), deletionTimeOf(period)]).toEqual([
    withPeriods.period,
    toText(current.publicKey),
    withPeriods.deleted,
  ])

  const envelope = verifyEnvelope(withPeriods.envelope, time)
  expect(toText(toCbor(await envelope.open([current])))).toBe(receipt.payload)
  await expect(envelope.open(others)).rejects.toMatchObject({ code: 'not-home' })

  const fragment = verifyFragment(fromText(withPeriods.update.fragment))
  expect(toText((await unpackUpdate(fragment, [fragment.bytes], [current])).signal)).toBe(withPeriods.update.signal)
  expect(await unpackUpdate(fragment, [fragment.bytes], others)).toBeUndefined()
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
