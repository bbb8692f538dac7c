import * as fc from 'fast-check'
import * as openpgp from 'openpgp'
import PostalMime from 'postal-mime'
import { expect, it } from 'vitest'
import { type Draft, innerMail, joinLink, outerMail } from './compose.ts'
import { generateKey, publicBytesOf, readPrivateKey, seal } from './openpgp.ts'
import { readInner, readMail } from './read.ts'
import { Refusal } from './refusal.ts'

const now = Date.now()
const newKey = async () => await readPrivateKey((await generateKey(now)).privateKey)
const [ada, bea] = [await newKey(), await newKey()]
const parties = { name: 'Bea', address: 'bea@relay.test', key: publicBytesOf(bea), to: 'ada@relay.test', time: now }
const draft: Draft = { id: 'one@localhost', text: 'Hello', quote: { id: 'zero@localhost', text: 'Hi' } }
const mailOf = async (plain: Uint8Array, to: Uint8Array | string = publicBytesOf(ada)) =>
  outerMail('one@localhost', await seal(plain, bea, to, now), now)
const reasonOf = (reading: Promise<unknown>) =>
  reading.then(
    () => 'read',
    (error) => (error instanceof Refusal ? error.reason : Promise.reject(error)),
  )
const edits = fc.array(
  fc.tuple(
    fc.nat(),
    fc.nat(40),
    fc.oneof(
      fc.uint8Array({ maxLength: 8 }),
      fc.constantFrom(...['\r\n', '\r\n\r\n', '--', '=?utf-8?B?', '"', ';', '<', '\0'].map((one) => Buffer.from(one))),
    ),
  ),
  { minLength: 1, maxLength: 6 },
)
const damaged = (bytes: Uint8Array, changes: [number, number, Uint8Array][]) =>
  changes.reduce<Buffer>((all, [at, cut, added]) => {
    const start = at % (all.length + 1)
    return Buffer.concat([all.subarray(0, start), added, all.subarray(start + cut)])
  }, Buffer.from(bytes))

it('keeps any name, text and file name out of the headers', async () => {
  const hostile = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.constantFrom('x\r\nChat-Delete: <a@b>', '"\nTo: <eve@relay.test>', '?= <eve@relay.test>'),
  )
  const names = async (bytes: Buffer) => (await PostalMime.parse(bytes)).headers.map(({ key }) => key)
  const usual = await names(innerMail(draft, parties))
  await fc.assert(
    fc.property(hostile, hostile, hostile, async (name, text, file) => {
      const attached = { name: file, mime: file, bytes: Uint8Array.of(1) }
      const bytes = innerMail({ ...draft, text, quote: { id: 'zero@localhost', text }, file: attached }, { ...parties, name })
      expect(await names(bytes)).toEqual(usual)
      expect((await readInner(bytes)).to).toEqual(['ada@relay.test'])
      const link = joinLink({ fingerprint: 'F', number: 'i', token: 's', addresses: ['ada@relay.test'], name })
      expect(link.split('&')).toHaveLength(6)
    }),
  )
})

it('reads back text that looks like a quote or a footer', async () => {
  const text = '> mine\n-- \nalso mine'
  expect((await readInner(innerMail({ id: 'one@localhost', text }, parties))).content).toMatchObject({ text, quotes: undefined })
})

it('reads or refuses by name whatever a damaged message holds', async () => {
  const file = { name: 'a.png', mime: 'image/png', bytes: new Uint8Array(50) }
  const samples = [
    draft,
    { ...draft, file },
    { ...draft, html: '<p>Hi</p>' },
    { ...draft, reactsTo: 'a@b' },
    { ...draft, deletes: ['a@b'] },
  ]
  await fc.assert(
    fc.property(fc.constantFrom(...samples), edits, async (sample, changes) => {
      expect(await reasonOf(readInner(damaged(innerMail(sample, parties), changes)))).toMatch(/^(read|unreadable)$/)
    }),
    { numRuns: 400 },
  )
})

it('never verifies altered content in a damaged mail', async () => {
  const plain = innerMail(draft, parties)
  const packetsOf = async (to: Uint8Array | string) =>
    (await openpgp.unarmor(await seal(plain, bea, to, now))).data as unknown as Uint8Array
  const samples = [await packetsOf(publicBytesOf(ada)), await packetsOf('password')]
  await fc.assert(
    fc.property(fc.constantFrom(...samples), edits, async (packets, changes) => {
      const armoured = `-----BEGIN PGP MESSAGE-----\r\n\r\n${damaged(packets, changes).toString('base64')}\r\n-----END PGP MESSAGE-----`
      await reasonOf(
        readMail(outerMail('one@localhost', armoured, now), ada, ['password']).then(async (mail) => {
          await mail.verify(parties.key)
          expect(mail.content).toMatchObject({ text: 'Hello' })
        }),
      )
    }),
    { numRuns: 200 },
  )
})

it('refuses a mail that unpacks to more than 16 MiB, or has thousands of parts', async () => {
  const message = await openpgp.createMessage({ binary: Buffer.alloc(17 * 1024 * 1024) })
  const sessionKey = await openpgp.generateSessionKey({ encryptionKeys: ada.toPublic() })
  const packed = (message as unknown as { compress(algorithm: number): typeof message }).compress(openpgp.enums.compression.zlib)
  const armoured = (await packed.encrypt([ada.toPublic()], undefined, sessionKey)).armor()
  const bomb = outerMail('one@localhost', await new Response(armoured as never).text(), now)
  expect(await reasonOf(readMail(bomb, ada, []))).toBe('too-large')
  expect(await reasonOf(readMail(await mailOf(Buffer.from('\n--a'.repeat(5000))), ada, []))).toBe('too-large')
})

it('refuses a password mail whose key derivation is slow', async () => {
  const message = await openpgp.createMessage({ binary: innerMail(draft, parties) })
  const mail = outerMail('one@localhost', await openpgp.encrypt({ message, passwords: ['password'] }), now)
  expect(await reasonOf(readMail(mail, ada, ['password']))).toBe('unknown-algorithm')
})

it('encrypts to a key that a phone made minutes after the computer’s present', async () => {
  const { privateKey } = await openpgp.generateKey({ userIDs: [{ name: 'Cy' }], date: new Date(now + 300_000), format: 'object' })
  const mail = await mailOf(innerMail(draft, parties), publicBytesOf(privateKey))
  expect((await readMail(mail, privateKey, [])).content).toMatchObject({ text: 'Hello' })
})
