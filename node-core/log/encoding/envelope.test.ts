import { decode, encode } from '@ipld/dag-cbor'
import * as fc from 'fast-check'
import { CID } from 'multiformats/cid'
import { describe, expect, it } from 'vitest'
import { codeOfSync } from '../../../tests/kit/error-code.ts'
import { type ErrorCode, isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import { signGrant } from '../../crypto/grants.ts'
import { advanceChain, type Chains, checkNext, emptyChains } from '../chain.ts'
import { cidOf, digestOf } from './cid.ts'
import { compareHlc, type Envelope, type Hlc, nextHlc, parseEnvelope, signEnvelope, verifyEnvelope } from './envelope.ts'

const keyOf = (n: number) => privateKeyOf(new Uint8Array(32).fill(n))
const root = keyOf(1)
const device = keyOf(2)
const owner = didOf(root)
const digest = (text: string): Uint8Array => Uint8Array.from(digestOf(Buffer.from(text)))
const [elder, younger] = [didOf(keyOf(8)), didOf(keyOf(9))].sort() as [Did, Did]

const envelope = (fields: Partial<Envelope> = {}): Envelope => ({
  owner,
  device: didOf(device),
  seq: 2,
  prev: digest('before'),
  deps: [
    { device: elder, seq: 3, id: digest('a') },
    { device: younger, seq: 1, id: digest('b') },
  ],
  time: [1000, 2],
  type: 'library.tagged',
  chunks: [digest('one'), digest('two')],
  ...fields,
})
const sound = signEnvelope(envelope(), device)

/** The bytes of the sound envelope with some fields replaced, or taken out. */
const changed = (fields: Record<string, unknown>): Uint8Array => {
  const all: Record<string, unknown> = { ...decode<Record<string, unknown>>(sound.bytes), ...fields }
  return encode(Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)))
}

describe('parsing a signed event header (parseEnvelope)', () => {
  it('returns fields that have a valid signature and re-encode to the same bytes, for a valid header', () => {
    const parsed = parseEnvelope(sound.bytes)
    expect(parsed.id).toEqual(sound.id)
    expect(verifyEnvelope(parsed)).toBe(true)
    expect(Buffer.compare(signEnvelope(parsed.envelope, device).bytes, sound.bytes)).toBe(0)
  })

  it('accepts randomly mutated bytes only if the parsed header re-encodes to exactly those bytes', async () => {
    const bytes = fc.oneof(
      fc.record({ at: fc.nat(sound.bytes.length - 1), to: fc.nat(255) }).map(({ at, to }) => {
        const other = Uint8Array.from(sound.bytes)
        other[at] = to
        return other
      }),
      fc
        .record({ at: fc.nat(sound.bytes.length), more: fc.uint8Array({ maxLength: 3 }), less: fc.nat(3) })
        .map(({ at, more, less }) =>
          Uint8Array.from(Buffer.concat([sound.bytes.subarray(0, at), more, sound.bytes.subarray(at + less)])),
        ),
      fc
        .record({ seq: fc.maxSafeNat(), counter: fc.maxSafeNat(), type: fc.string({ maxLength: 101 }) })
        .map(({ seq, counter, type }) => changed({ seq, time: [seq, counter], type })),
    )
    await fc.assert(
      fc.property(bytes, (some) => {
        if (codeOfSync(() => parseEnvelope(some)) !== 'none') return
        const { id, unsigned, envelope: parsed, sig } = parseEnvelope(some)
        const { sig: _sig, ...rest } = decode<Record<string, unknown>>(some)
        // Encoding the parsed value gives exactly these bytes.
        expect(Buffer.compare(encode({ ...rest, sig }), some)).toBe(0)
        expect(Buffer.compare(encode(rest), unsigned)).toBe(0)
        expect(Buffer.compare(digestOf(unsigned), id)).toBe(0)
        expect(signEnvelope(parsed, device).unsigned).toEqual(Uint8Array.from(unsigned))
      }),
      { numRuns: 3000 },
    )
  })

  const link = cidOf(digest('x'))
  const foreign = CID.createV1(0x55, link.multihash)
  const faults: [string, Record<string, unknown>][] = [
    ['an unknown version', { v: 2 }],
    ['an extra field', { more: 1 }],
    ...['v', 'owner', 'device', 'seq', 'prev', 'deps', 'time', 'type', 'chunks', 'sig'].map(
      (name): [string, Record<string, unknown>] => [`no ${name}`, { [name]: undefined }],
    ),
    ...[1, null, '', 'did:web:example.org', `${owner}x`, owner.replace('z6Mk', 'z6Mj'), new Uint8Array(3)].flatMap(
      (wrong): [string, Record<string, unknown>][] => [
        [`owner ${String(wrong)}`, { owner: wrong }],
        [`device ${String(wrong)}`, { device: wrong }],
      ],
    ),
    ...[0, -1, 1.5, '1', null, 2 ** 53].map((wrong): [string, Record<string, unknown>] => [`seq ${wrong}`, { seq: wrong }]),
    ...['x', 1, new Uint8Array(32), foreign, [link]].map((wrong): [string, Record<string, unknown>] => [
      `prev ${String(wrong)}`,
      { prev: wrong },
    ]),
    ...[[1], [1, 2, 3], [-1, 0], [1, 0.5], ['1', 0], 5, null].map((wrong): [string, Record<string, unknown>] => [
      `time ${JSON.stringify(wrong)}`,
      { time: wrong },
    ]),
    ...['', 'x'.repeat(101), 7, null].map((wrong): [string, Record<string, unknown>] => [
      `type ${String(wrong)}`,
      { type: wrong },
    ]),
    ...[null, {}, [1], [foreign], [link, link]].map((wrong, n): [string, Record<string, unknown>] => [
      `chunks ${n}`,
      { chunks: wrong },
    ]),
    ...[
      null,
      {},
      [1],
      [[younger, 1]],
      [[younger, 0, link]],
      [[younger, '1', link]],
      [['x', 1, link]],
      [[younger, 1, foreign]],
      [[younger, 1, link, 2]],
      // Invalid dependencies: two of one device, the event's own device, and unsorted.
      [
        [younger, 1, link],
        [younger, 2, cidOf(digest('y'))],
      ],
      [[didOf(device), 1, link]],
      [
        [younger, 1, link],
        [elder, 1, cidOf(digest('y'))],
      ],
    ].map((wrong, n): [string, Record<string, unknown>] => [`deps ${n}`, { deps: wrong }]),
    ...[null, 'x', new Uint8Array(63), new Uint8Array(65)].map((wrong, n): [string, Record<string, unknown>] => [
      `sig ${n}`,
      { sig: wrong },
    ]),
  ]
  it.each(faults)('throws event-not-canonical for a header with the field defect “%s”', (_, fields) => {
    expect(codeOfSync(() => parseEnvelope(changed(fields)))).toBe('event-not-canonical')
  })

  it('throws event-too-large for more than 1,000 payload links or dependencies', () => {
    const links = Array.from({ length: 1001 }, (_, n) => cidOf(digest(String(n))))
    expect(codeOfSync(() => parseEnvelope(changed({ chunks: links })))).toBe('event-too-large')
    expect(codeOfSync(() => parseEnvelope(changed({ deps: links.map((cid) => [elder, 1, cid]) })))).toBe('event-too-large')
  })

  it('throws event-not-canonical for malformed or non-canonical CBOR, such as reordered or duplicate fields', () => {
    const { bytes } = sound
    const spellings: [string, Uint8Array][] = [
      ['bytes behind', Buffer.concat([bytes, Uint8Array.of(0)])],
      ['cut short', bytes.subarray(0, -1)],
      ['nothing', new Uint8Array(0)],
      ['no map', encode([1])],
      ['no CBOR', Buffer.from('{"v":1}')],
      ['an indefinite map', Buffer.concat([Uint8Array.of(0xbf), bytes.subarray(1), Uint8Array.of(0xff)])],
      ['the number of fields in a byte more', Buffer.concat([Uint8Array.of(0xb8, 10), bytes.subarray(1)])],
    ]
    // `v: 1` comes first, as 61 76 01. This encodes the same value in two bytes.
    const v = Buffer.from(bytes).indexOf(Buffer.from('617601', 'hex'))
    spellings.push([
      'a number in a byte more',
      Buffer.concat([bytes.subarray(0, v), Buffer.from('61761801', 'hex'), bytes.subarray(v + 3)]),
    ])
    spellings.push([
      'fields in another order',
      Buffer.concat([bytes.subarray(0, 1), bytes.subarray(v + 3), bytes.subarray(v, v + 3)]),
    ])
    spellings.push(['a field twice', Buffer.concat([Uint8Array.of(0xab), bytes.subarray(1), bytes.subarray(v, v + 3)])])
    for (const [what, wrong] of spellings)
      expect([what, codeOfSync(() => parseEnvelope(wrong))]).toEqual([what, 'event-not-canonical'])
  })

  it('throws, or returns a header whose signature does not verify, when any one bit is flipped', () => {
    for (let bit = 0; bit < sound.bytes.length * 8; bit++) {
      const wrong = Uint8Array.from(sound.bytes)
      wrong[bit >> 3] = (wrong[bit >> 3] ?? 0) ^ (1 << (bit & 7))
      let parsed: ReturnType<typeof parseEnvelope>
      try {
        parsed = parseEnvelope(wrong)
      } catch (error) {
        if (!isVivimError(error)) throw error
        continue
      }
      expect([bit, verifyEnvelope(parsed)]).toEqual([bit, false])
    }
  })

  it('throws no error other than event-not-canonical or event-too-large, for any input bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat(), (noise, at) => {
        const spliced = Buffer.from(sound.bytes)
        spliced.set(noise.subarray(0, 8), at % (spliced.length - 8))
        for (const wrong of [noise, spliced]) {
          const code = codeOfSync(() => verifyEnvelope(parseEnvelope(wrong)))
          expect(['none', 'event-not-canonical', 'event-too-large']).toContain(code)
        }
      }),
      { numRuns: 300 },
    )
  })
})

describe('the hybrid logical clock for event timestamps', () => {
  it('returns a timestamp later than its previous one, even when the system clock stands still or goes back', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 5 })), (shown) => {
        let last: Hlc = [0, 0]
        for (const now of shown) {
          const next = nextHlc(last, now)
          expect(compareHlc(next, last)).toBeGreaterThan(0)
          expect(next[0]).toBeGreaterThanOrEqual(now)
          last = next
        }
      }),
    )
  })
})

describe('validating a device’s next event', () => {
  const genesis = signEnvelope(
    { owner, device: owner, seq: 1, prev: null, deps: [], time: [100, 0], type: 'account.created', chunks: [] },
    root,
  )
  const grant = signGrant(
    {
      account: owner,
      device: didOf(device),
      name: 'd',
      kind: 'desktop',
      capabilities: ['read', 'write'],
      notBefore: 50,
      expires: 10_000,
      encryption: new Uint8Array(32),
      issuer: owner,
    },
    root,
  )
  const granted = envelope({
    seq: 1,
    prev: null,
    deps: [{ device: owner, seq: 1, id: genesis.id }],
    time: [200, 0],
    type: 'device.granted',
    chunks: [digest('grant')],
  })
  const started = (): Chains => {
    const chains = emptyChains(owner)
    advanceChain(chains, genesis, checkNext(chains, genesis, undefined), {})
    return chains
  }
  const first = signEnvelope(granted, device)
  const going = (): Chains => {
    const chains = started()
    advanceChain(chains, first, checkNext(chains, first, grant), grant)
    return chains
  }
  const next = (fields: Partial<Envelope> = {}): Envelope => ({
    ...granted,
    seq: 2,
    prev: first.id,
    deps: [],
    time: [300, 0],
    type: 'library.tagged',
    chunks: [],
    ...fields,
  })
  const code = (chains: Chains, made: Envelope, key = device, value?: unknown) =>
    codeOfSync(() => checkNext(chains, signEnvelope(made, key), value))

  it('accepts a correctly chained event, including one that depends on a stored event or has an unknown type', () => {
    expect(code(going(), next())).toBe('none')
    expect(code(going(), next({ deps: [{ device: owner, seq: 1, id: genesis.id }] }))).toBe('none')
    expect(code(going(), next({ type: 'something.new' }))).toBe('none')
  })

  it.each<[string, ErrorCode, Partial<Envelope>]>([
    ['a skipped sequence number', 'event-sequence', { seq: 3 }],
    ['a repeated sequence number', 'event-sequence', { seq: 1 }],
    ['the wrong predecessor', 'event-sequence', { prev: digest('other') }],
    ['no predecessor', 'event-sequence', { prev: null }],
    ['the same time', 'event-sequence', { time: [200, 0] }],
    ['an earlier time', 'event-sequence', { time: [199, 9] }],
    ['an unknown dependency', 'event-missing-cause', { deps: [{ device: elder, seq: 1, id: digest('never') }] }],
    ['a dependency with the wrong sequence number', 'event-missing-cause', { deps: [{ device: owner, seq: 2, id: genesis.id }] }],
    ['another owner', 'event-not-granted', { owner: didOf(keyOf(7)) }],
    ['a time after its grant expired', 'event-not-granted', { time: [10_000, 0] }],
  ])('rejects an event that has the defect “%s”', (_, expected, fields) => {
    expect(code(going(), next(fields))).toBe(expected)
  })

  it('rejects an event dated before an event that it depends on', () => {
    expect(code(started(), { ...granted, time: [99, 0] }, device, grant)).toBe('event-sequence')
  })

  it('rejects an event signed with a key other than the device’s key', () => {
    expect(code(going(), next(), keyOf(3))).toBe('event-signature')
  })

  it('rejects a device’s first event when the device’s authorization is missing, invalid or meant for another device', () => {
    const stranger = keyOf(5)
    const foreign: Envelope = { ...granted, device: didOf(stranger) }
    expect(code(started(), foreign, stranger, undefined)).toBe('event-not-granted')
    expect(code(started(), foreign, stranger, grant)).toBe('event-not-granted')
    const { sig: _sig, ...fields } = grant
    const own = { ...fields, device: didOf(stranger) }
    expect(code(started(), foreign, stranger, signGrant({ ...own, issuer: didOf(stranger) }, stranger))).toBe('event-not-granted')
    expect(code(started(), foreign, stranger, signGrant(own, stranger))).toBe('event-not-granted')
    expect(code(started(), foreign, stranger, { ...signGrant(own, root), capabilities: ['grant'] })).toBe('event-not-granted')
    expect(code(started(), foreign, stranger, signGrant({ ...own, notBefore: 201 }, root))).toBe('event-not-granted')
    expect(code(started(), foreign, stranger, signGrant({ ...own, account: didOf(stranger) }, root))).toBe('event-not-granted')
    expect(code(started(), foreign, stranger, signGrant(own, root))).toBe('none')
  })

  it('rejects an event when the signing key has no right to write that event type', () => {
    const chains = started()
    const { sig: _sig, ...fields } = grant
    const weak = signGrant({ ...fields, capabilities: ['read'] }, root)
    advanceChain(chains, first, checkNext(chains, first, weak), weak)
    expect(code(chains, next())).toBe('event-not-granted')
    const wrong: Envelope = { ...genesis.envelope, type: 'library.tagged' }
    expect(code(emptyChains(owner), wrong, root)).toBe('event-not-granted')
    expect(code(started(), { ...genesis.envelope, seq: 2, prev: genesis.id, time: [300, 0], type: 'library.tagged' }, root)).toBe(
      'event-not-granted',
    )
    expect(code(emptyChains(owner), { ...granted, deps: [] }, device, grant)).toBe('event-not-granted')
  })
})
