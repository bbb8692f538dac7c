import { createHmac, createSecretKey, randomBytes } from 'node:crypto'
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { AesSealer, keyedHash, type SealerKeys } from './seal.ts'
import { unwrapKey, wrapKey } from './wrap.ts'

const first = createSecretKey(randomBytes(32))
const second = createSecretKey(randomBytes(32))
const keys: SealerKeys = { current: 1, keys: new Map([[1, first]]) }
const rotated: SealerKeys = {
  current: 0xfffffffe,
  keys: new Map([
    [1, first],
    [0xfffffffe, second],
  ]),
}
const broken = expect.objectContaining({ code: 'seal-broken' })

describe('AES encryption of stored values (AesSealer)', () => {
  it('decrypts a ciphertext only when given the same associated data as during encryption', async () => {
    const sealer = AesSealer.from(keys, randomBytes)
    await fc.assert(
      fc.property(fc.string(), fc.string(), fc.uint8Array({ maxLength: 3000 }), (place, other, plain) => {
        const sealed = sealer.seal(place, plain)
        expect(sealed).toHaveLength(plain.length + 32)
        expect(sealer.open(place, sealed)).toEqual(plain)
        if (!Buffer.from(place).equals(Buffer.from(other))) expect(() => sealer.open(other, sealed)).toThrow(broken)
      }),
      { numRuns: 50 },
    )
  })

  it('refuses to decrypt a ciphertext with any bit flipped or truncated at any length', () => {
    const sealer = AesSealer.from(keys, randomBytes)
    const sealed = sealer.seal('t/1/c', Uint8Array.of(1, 2, 3))
    for (let bit = 0; bit < sealed.length * 8; bit++) {
      const changed = sealed.slice()
      changed[bit >> 3] = (changed[bit >> 3] ?? 0) ^ (1 << (bit & 7))
      expect(() => sealer.open('t/1/c', changed)).toThrow(broken)
    }
    for (let length = 0; length < sealed.length; length++)
      expect(() => sealer.open('t/1/c', sealed.subarray(0, length))).toThrow(broken)
  })

  it('still decrypts old data after a key rotation, and encrypts new data with the new key', () => {
    const old = AesSealer.from(keys, randomBytes).seal('p', Uint8Array.of(9))
    const sealer = AesSealer.from(rotated, randomBytes)
    expect(sealer.open('p', old)).toEqual(Uint8Array.of(9))
    const sealed = sealer.seal('p', Uint8Array.of(9))
    expect(() => AesSealer.from(keys, randomBytes).open('p', sealed)).toThrow(broken)
    expect(sealer.open('p', sealed)).toEqual(Uint8Array.of(9))
    expect(sealer.used).toBe(1)
  })

  it('uses a different nonce for each of 2,000 encryptions', () => {
    const sealer = AesSealer.from(keys, randomBytes)
    const seen = new Set<string>()
    for (let i = 0; i < 2000; i++) seen.add(Buffer.from(sealer.seal('p', new Uint8Array(0)).subarray(4, 16)).toString('hex'))
    expect(seen.size).toBe(2000)
  })

  it('decrypts with keys that were copied through a MessageChannel', () => {
    const { port1, port2 } = new MessageChannel()
    port1.postMessage(rotated)
    const received: SealerKeys = receiveMessageOnPort(port2)?.message
    port1.close()
    const sealed = AesSealer.from(rotated, randomBytes).seal('p', Uint8Array.of(5))
    expect(AesSealer.from(received, randomBytes).open('p', sealed)).toEqual(Uint8Array.of(5))
  })

  it('throws “keys-missing” on construction when the key marked as current is not among the supplied keys', () => {
    expect(() => AesSealer.from({ current: 2, keys: keys.keys }, randomBytes)).toThrow(
      expect.objectContaining({ code: 'keys-missing' }),
    )
  })
})

describe('keyedHash', () => {
  it('equals HMAC-SHA256 for texts of every length, with characters of every width', () => {
    const hash = keyedHash(first)
    for (const character of ['a', 'é', '語', '🌱', '\ud800'])
      for (let length = 300; length >= 0; length--) {
        const text = character.repeat(length)
        const expected = createHmac('sha256', first).update(`tag\0${text}`).digest('hex')
        expect(Buffer.from(hash('tag', text)).toString('hex')).toBe(expected.slice(0, 32))
      }
  })

  it('returns a different 16-byte hash when the key, the text or the text’s category (such as “tag”) changes', () => {
    const hash = keyedHash(first)
    expect(hash('tag', 'garden')).toHaveLength(16)
    expect(hash('tag', 'garden')).toEqual(hash('tag', new TextEncoder().encode('garden')))
    const others = [hash('model', 'garden'), hash('tag', 'gardens'), hash('tagg', 'arden'), keyedHash(second)('tag', 'garden')]
    for (const other of others) expect(other).not.toEqual(hash('tag', 'garden'))
  })
})

describe('a key encrypted with another key (key wrapping)', () => {
  it('fails to unwrap with a different wrapping key, different associated data or any altered byte', () => {
    const key = Uint8Array.from(randomBytes(32))
    const wrapped = wrapKey(first, 'store/1', key, randomBytes)
    expect(wrapped).toHaveLength(60)
    expect(unwrapKey(first, 'store/1', wrapped)).toEqual(key)
    expect(() => unwrapKey(second, 'store/1', wrapped)).toThrow(broken)
    expect(() => unwrapKey(first, 'store/2', wrapped)).toThrow(broken)
    for (let byte = 0; byte < wrapped.length; byte++) {
      const changed = wrapped.slice()
      changed[byte] = (changed[byte] ?? 0) ^ 0x10
      expect(() => unwrapKey(first, 'store/1', changed)).toThrow(broken)
    }
    expect(() => unwrapKey(first, 'store/1', wrapped.subarray(0, 20))).toThrow(broken)
  })
})
