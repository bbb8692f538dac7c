import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { openPackage, sealBox, sealPackage } from './share-package.ts'

const [key, nonce] = [new Uint8Array(32).fill(1), new Uint8Array(12)]
const contents = (comment: string) => ({ content: { comment, units: [], attachments: [] }, published: 1, files: [] })
const invalid = { code: 'package-invalid' }

it('pads shared content so that a 5-character and a 2,000-character comment encrypt to the same length', async () => {
  const sealed = await sealPackage('a', key, contents('short'), nonce)
  expect(await openPackage('a', key, sealed)).toEqual(contents('short'))
  expect(await sealPackage('a', key, contents('long'.repeat(500)), nonce)).toHaveLength(sealed.length)
  await expect(openPackage('b', key, sealed)).rejects.toMatchObject(invalid)
  for (let at = 0; at < sealed.length; at += 13)
    await expect(openPackage('a', key, sealed.with(at, (sealed[at] ?? 0) ^ 1))).rejects.toMatchObject(invalid)
})

it('throws “package-invalid” when shared content decrypts correctly but the plaintext is malformed', async () => {
  const framed = fc
    .json()
    .map((json) => new TextEncoder().encode(json))
    .map((json) => Uint8Array.of(0, 0, json.length >> 8, json.length, ...json))
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array(), framed), async (plain) => {
      await expect(openPackage('a', key, await sealBox(key, 'share-package/a', plain, nonce))).rejects.toMatchObject(invalid)
    }),
    { seed: 1, numRuns: 300 },
  )
})
