import { randomBytes } from 'node:crypto'
import { deflateRawSync } from 'node:zlib'
import * as fc from 'fast-check'
import * as openpgp from 'openpgp'
import { describe, expect, it } from 'vitest'
import { isEncrypted } from '../../../tests/kit/mail/filter.ts'
import { decrypt, encrypt } from '../../adapters/mail/openpgp.ts'
import { mailAddress, mailRelay, PUBLIC_MAIL_RELAYS } from '../../contract/mail.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import { MAX_KEYS_PER_MAIL } from '../../ports/mail.ts'
import {
  bouncedIn,
  cipherTextIn,
  composeMail,
  digestOf,
  type Item,
  MAX_CONTENT_BYTES,
  MAX_MAIL_BYTES,
  packItems,
  parseTurn,
  summarize,
  unpackItems,
  withSender,
} from './format.ts'

const newKey = () => x25519Of(randomBytes(32))
const [ada, bo, eve] = [newKey(), newKey(), newKey()]
const from = 'abcdefghi@example.org'
const mailOf = async (items: Item[], keys = [ada.publicKey]) =>
  withSender(from, composeMail(await encrypt(await packItems(items), keys), 7))
const cipherTextOf = (mail: Buffer): Buffer => cipherTextIn(mail) ?? Buffer.of()
const hello: Item[] = [{ kind: 'envelope', bytes: Buffer.from('hello') }]

/** `sample` with a few of its bytes overwritten, and perhaps cut short. */
const damaged = (sample: Uint8Array) =>
  fc
    .tuple(fc.array(fc.tuple(fc.nat(sample.length - 1), fc.nat(255)), { minLength: 1, maxLength: 4 }), fc.nat(2 * sample.length))
    .map(([changes, length]) => {
      const bytes = Buffer.from(sample)
      for (const [at, value] of changes) bytes[at] = value
      return bytes.subarray(0, length)
    })

describe('a mail', () => {
  it('passes the relays’ rules, and gives each recipient the same items', () => {
    const item = fc.record({
      kind: fc.constantFrom('envelope', 'parcel', 'introduction'),
      bytes: fc.uint8Array({ maxLength: 300 }),
    })
    return fc.assert(
      fc.property(fc.array(item, { maxLength: 30 }), async (items) => {
        const mail = await mailOf(items, [ada.publicKey, bo.publicKey])
        const cipherText = cipherTextOf(mail)
        expect(isEncrypted(mail.toString())).toBe(true)
        expect(summarize(mail.toString())).toEqual({ kind: 'mail', from, digest: digestOf(cipherText), time: 7 })
        const opened = await unpackItems((await decrypt(cipherText, [eve, bo])) ?? Buffer.of())
        expect(opened.map(({ kind, bytes }) => [kind, [...bytes]])).toEqual(items.map(({ kind, bytes }) => [kind, [...bytes]]))
      }),
      { numRuns: 15 },
    )
  })

  it('is within the size limit with the largest envelope, or for the most recipients', async () => {
    const keys = Array.from({ length: MAX_KEYS_PER_MAIL }, newKey)
    const mail = await mailOf(
      [{ kind: 'envelope', bytes: randomBytes(1 << 20) }],
      keys.map(({ publicKey }) => publicKey),
    )
    // The relays add a few header lines.
    expect(mail.length).toBeLessThan(MAX_MAIL_BYTES - 8192)
    expect(await unpackItems((await decrypt(cipherTextOf(mail), keys.slice(-1))) ?? Buffer.of())).toHaveLength(1)
  })

  it('has the checksum that the OpenPGP library computes', async () => {
    const mail = await mailOf([{ kind: 'parcel', bytes: randomBytes(5000) }])
    const armoured = openpgp.armor(openpgp.enums.armor.message, cipherTextOf(mail), undefined, undefined, undefined, true)
    expect(mail.toString()).toContain(`\r\n${/^=\S{4}$/m.exec(armoured)?.[0]}\r\n-----END`)
  })

  it('opens for nobody else, and does not name its recipient’s key', async () => {
    const binaryMessage = cipherTextOf(await mailOf(hello))
    expect(await decrypt(binaryMessage, [eve])).toBeUndefined()
    expect((await openpgp.readMessage({ binaryMessage })).getEncryptionKeyIDs().map((id) => id.toHex())).toEqual(['0'.repeat(16)])
  })

  it('reaches the other recipients if one has an unusable key', async () => {
    expect(await decrypt(cipherTextOf(await mailOf(hello, [new Uint8Array(32), bo.publicKey])), [bo])).toBeDefined()
    await expect(mailOf(hello, [new Uint8Array(32)])).rejects.toMatchObject({ reason: 'no-recipient' })
  })

  it('opens unchanged or not at all when it is damaged', async () => {
    const packed = Buffer.from(await packItems(hello))
    const property = fc.property(damaged(cipherTextOf(await mailOf(hello))), async (bytes) => {
      const opened = await decrypt(bytes, [ada])
      expect(opened === undefined || packed.equals(opened)).toBe(true)
    })
    await fc.assert(property, { numRuns: 60 })
  })

  it('is not unpacked if it is a compression bomb, at either layer', async () => {
    const bomb = Buffer.concat([
      Buffer.from('818266', 'hex'),
      Buffer.from('parcel'),
      Buffer.from('5a00200000', 'hex'),
      Buffer.alloc(1 << 21),
    ])
    expect(bomb.length).toBeGreaterThan(MAX_CONTENT_BYTES)
    expect(await unpackItems(deflateRawSync(bomb))).toEqual([])

    const { privateKey, publicKey } = await openpgp.generateKey({
      type: 'curve25519',
      userIDs: [{ name: 'test' }],
      format: 'object',
      config: { preferredCompressionAlgorithm: openpgp.enums.compression.zlib },
    })
    const { publicParams, privateParams } = (await privateKey.getEncryptionKey()).keyPacket as unknown as Record<
      string,
      Record<string, Uint8Array>
    >
    const pair = { publicKey: publicParams?.['A'] ?? Buffer.of(), privateKey: privateParams?.['k'] ?? Buffer.of() }
    const written = async (preferredCompressionAlgorithm: openpgp.enums.compression) =>
      openpgp.encrypt({
        message: await openpgp.createMessage({ binary: new Uint8Array(100_000) }),
        encryptionKeys: publicKey,
        format: 'binary',
        config: { preferredCompressionAlgorithm },
      })
    expect(await decrypt(await written(openpgp.enums.compression.uncompressed), [pair])).toHaveLength(100_000)
    expect(await decrypt(await written(openpgp.enums.compression.zlib), [pair])).toBeUndefined()
  })
})

describe('parsing', () => {
  const report = Buffer.from(
    'Content-Type: message/delivery-status\r\n\r\nReporting-MTA: dns; example.org\r\n\r\n' +
      'Final-Recipient: rfc822; abcdefghi@example.org\r\nAction: failed\r\nStatus: 5.1.1\r\n\r\n' +
      'Final-Recipient: rfc822; later1234@example.org\r\nAction: delayed\r\nStatus: 4.4.1\r\n',
  )
  const turn = 'example.org:3478:1800000000:c2VjcmV0'

  it('reads a bounce’s failed recipients, and a relay’s TURN entry', () => {
    expect(bouncedIn(report)).toEqual([{ address: from, status: '5.1.1' }])
    expect(parseTurn(turn)).toEqual({
      host: 'example.org',
      expires: 1_800_000_000_000,
      servers: [
        { urls: ['stun:example.org:3478'] },
        { urls: ['turn:example.org:3478'], username: '1800000000', credential: 'c2VjcmV0' },
      ],
    })
    expect(parseTurn('example.org:99999:1:x')).toBeUndefined()
  })

  it('returns only well-formed results for damaged and random input', async () => {
    const samples = [await mailOf(hello), await packItems(hello), report, Buffer.from(turn)]
    const input = fc.oneof(
      ...samples.map(damaged),
      fc.uint8Array().map((bytes) => deflateRawSync(bytes)),
    )
    const property = fc.property(input, async (bytes) => {
      const summary = summarize(bytes.toString('latin1'))
      if (summary.kind === 'mail') expect([summary.digest.length, Number.isSafeInteger(summary.time)]).toEqual([32, true])
      expect(cipherTextIn(bytes)?.length ?? 0).toBeLessThanOrEqual(bytes.length)
      for (const { status } of bouncedIn(bytes)) expect(status).toMatch(/^[45]\.\d+\.\d+$/)
      for (const { bytes: content } of await unpackItems(bytes)) expect(content).toBeInstanceOf(Uint8Array)
      for (const { urls } of parseTurn(bytes.toString('latin1'))?.servers ?? [])
        expect(urls.join()).toMatch(/^(stun|turn):[\w.-]+:\d+$/)
    })
    await fc.assert(property, { numRuns: 400 })
  })

  it('accepts no address that could change an SMTP command', () => {
    for (const good of [from, 'abcdefghi@[192.0.2.1]']) expect(mailAddress.safeParse(good).success).toBe(true)
    for (const bad of [`${from}\r\nDATA`, `${from}\n`, `${from}> NOTIFY=SUCCESS`, `a,${from}`, 'a@localhost', 'a@[::1]', 'a@'])
      expect(mailAddress.safeParse(bad).success).toBe(false)
    expect(PUBLIC_MAIL_RELAYS.filter((host) => !mailRelay.safeParse(host).success)).toEqual([])
  })
})
