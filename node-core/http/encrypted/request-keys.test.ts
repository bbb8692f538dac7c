import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { fakeClock } from '../../../tests/kit/clock.ts'
import { KEY_LIFETIME_MS } from '../../contract/http/encrypted-requests.ts'
import { byteReader, writeMessage } from '../../contract/http/framed-http.ts'
import { clientCiphers } from '../../contract/http/request-ciphers.ts'
import { createRequestKeys } from './request-keys.ts'

type Keys = ReturnType<typeof createRequestKeys>

/** The key, the encapsulated key, the head, two body frames and the end. */
async function partsFor(key: Uint8Array, target = '/api/v1/notes'): Promise<Uint8Array[]> {
  const { encapsulated, encrypt } = await clientCiphers(key)
  const message = { head: { method: 'POST', target, headers: {} }, body: Readable.from([Buffer.from('a'), Buffer.from('b')]) }
  return [key, encapsulated, ...(await Readable.from(writeMessage(message, encrypt)).toArray())]
}
async function bodyOf(keys: Keys, parts: Uint8Array[]): Promise<string> {
  const { request } = await keys.open(byteReader(Readable.from(parts)))
  return Buffer.concat(await Readable.from(request.body).toArray()).toString()
}

it('decrypts an encrypted request only once, and rejects replays that arrive concurrently or after a restart', async () => {
  const keys = createRequestKeys(fakeClock())
  const parts = await partsFor(await keys.current())
  const results = await Promise.all([1, 2, 3].map(() => bodyOf(keys, parts).catch((error) => error.code)))
  expect(results.sort()).toEqual(['ab', 'conflict', 'conflict'])

  // X25519 ignores the top bit, so this is the same key under another name.
  const alias = Uint8Array.from(parts[1] ?? [], (byte, index) => (index === 31 ? byte ^ 0x80 : byte))
  await expect(bodyOf(keys, parts.with(1, alias))).rejects.toMatchObject({ code: 'bad-request' })

  const restarted = createRequestKeys(fakeClock())
  await restarted.current()
  await expect(bodyOf(restarted, parts)).rejects.toMatchObject({ code: 'conflict' })
})

it.for<[string, (parts: Uint8Array[]) => Uint8Array[]]>([
  ['truncated', (parts) => parts.slice(0, -1)],
  ['shortened', (parts) => parts.toSpliced(4, 1)],
  ['reordered', (parts) => parts.toSpliced(3, 2, ...parts.slice(3, 5).reverse())],
  ['oversized', (parts) => parts.with(2, Uint8Array.of(255, 255, 255, 255))],
  ['made with a weak key', (parts) => parts.with(1, new Uint8Array(32))],
])('rejects an encrypted request with “bad-request” when the ciphertext has the defect “%s”', async ([, alter]) => {
  const keys = createRequestKeys(fakeClock())
  await expect(bodyOf(keys, alter(await partsFor(await keys.current())))).rejects.toMatchObject({ code: 'bad-request' })
})

it.for(['/metrics', '/encrypted', '/api/v1/a HTTP/1.1\r\n'])(
  'rejects an encrypted request with “bad-request” when its inner URL is %j, which is not a valid API path',
  async (target) => {
    const keys = createRequestKeys(fakeClock())
    await expect(bodyOf(keys, await partsFor(await keys.current(), target))).rejects.toMatchObject({ code: 'bad-request' })
  },
)

it('still decrypts requests made with the previous key after a key rotation, until the previous key expires', async () => {
  const clock = fakeClock()
  const keys = createRequestKeys(clock)
  const old = await keys.current()
  clock.advance(KEY_LIFETIME_MS)
  expect(await keys.current()).not.toEqual(old)
  expect(await bodyOf(keys, await partsFor(old))).toBe('ab')
  clock.advance(KEY_LIFETIME_MS)
  await expect(bodyOf(keys, await partsFor(old))).rejects.toMatchObject({ code: 'conflict' })
})

it('rotates the request encryption key when the replay-detection cache is full, and refuses requests under the old key', async () => {
  const keys = createRequestKeys(fakeClock(), 2)
  const key = await keys.current()
  for (let count = 0; count < 2; count++) await bodyOf(keys, await partsFor(key))
  await expect(bodyOf(keys, await partsFor(key))).rejects.toMatchObject({ code: 'conflict' })
  expect(await bodyOf(keys, await partsFor(await keys.current()))).toBe('ab')
})
